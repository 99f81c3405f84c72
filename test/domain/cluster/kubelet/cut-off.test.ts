import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { KubeletEvidence } from '../../../../domain/cluster/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { healthyObservation, kubeletOf, masterOf, unresponsiveNode } from '../../../support/observations.ts';

/** A kubelet with a good certificate that renews no lease. */
function silent(change: (kubelet: KubeletEvidence) => void) {
  const observation = healthyObservation();
  const master = masterOf(observation, 'master-1');
  master.node = known(unresponsiveNode(), '');
  change(kubeletOf(observation, 'master-1'));
  return classify(master, observation);
}

function cannotAsk(kubelet: KubeletEvidence): void {
  kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
}

test('of several reasons the one that explains the others is named', () => {
  const { fault, sentence } = silent((kubelet) => {
    cannotAsk(kubelet);
    Object.assign(kubelet.apiFaults!, { dns: 1, timedOut: 40, deadConnection: 3 });
  });
  assert.equal(fault, 'cut-off');
  assert.match(sentence, /DNS/);
});

test('where the node itself reaches the API, only the connection of the kubelet can be dead', () => {
  const { sentence } = silent((kubelet) => (kubelet.apiFaults!.timedOut = 9));
  assert.match(sentence, /connection that is dead/);
  const { fault } = silent((kubelet) => (kubelet.apiFaults!.refused = 9));
  assert.equal(fault, undefined, 'it was refused a while ago, and is not now');
});

test('a log that complains about others than the API server is no reason', () => {
  const { fault, sentence } = silent((kubelet) => {
    cannotAsk(kubelet);
    Object.assign(kubelet.journal, { apiUnreachable: 9, serverCertificateUntrusted: 9 });
  });
  assert.equal(fault, undefined);
  assert.match(sentence, /does not renew its lease/);
});

test('an older look, which did not tell them apart, is believed', () => {
  const { fault } = silent((kubelet) => {
    delete kubelet.apiFaults;
    kubelet.journal.apiUnreachable = 9;
  });
  assert.equal(fault, 'cut-off');
});

test('a kubelet that hangs and has no certificate either has lost its certificate: a restart alone would not help', () => {
  const { standing, fault } = silent((kubelet) => {
    kubelet.healthz = 'silent';
    kubelet.clientCertificate = { state: 'missing' };
  });
  assert.deepEqual([standing, fault], ['lost', undefined]);
});
