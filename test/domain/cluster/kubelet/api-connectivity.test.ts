import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { KubeletEvidence } from '../../../../domain/cluster/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { healthyObservation, kubeletOf, masterOf, unresponsiveNode } from '../../../support/observations.ts';

/** A kubelet that has a valid certificate but does not renew its Lease. */
function classifyUnresponsive(change: (kubelet: KubeletEvidence) => void) {
  const observation = healthyObservation();
  const master = masterOf(observation, 'master-1');
  master.node = known(unresponsiveNode(), '');
  change(kubeletOf(observation, 'master-1'));
  return classify(master, observation);
}

function apiUnreachableFromNode(kubelet: KubeletEvidence): void {
  kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
}

test('of several connection errors, the root cause is reported', () => {
  const { fault, sentence } = classifyUnresponsive((kubelet) => {
    apiUnreachableFromNode(kubelet);
    Object.assign(kubelet.apiFaults!, { dns: 1, timedOut: 40, deadConnection: 3 });
  });
  assert.equal(fault, 'cut-off');
  assert.match(sentence, /DNS/);
});

test('an earlier fault in the log does not hide the one that the node has now', () => {
  const { sentence } = classifyUnresponsive((kubelet) => {
    const detail = 'exit code 1: The connection to the server api-int.lab.test:6443 was refused';
    kubelet.identity = { accepted: 'unknown', detail };
    Object.assign(kubelet.apiFaults!, { dns: 36, timedOut: 24, refused: 19 });
  });
  assert.match(sentence, /refused/);
});

test('if the node itself can reach the API, the kubelet’s connection must be dead', () => {
  const { sentence } = classifyUnresponsive((kubelet) => (kubelet.apiFaults!.timedOut = 9));
  assert.match(sentence, /dead connection/);
  const { fault } = classifyUnresponsive((kubelet) => (kubelet.apiFaults!.refused = 9));
  assert.equal(fault, undefined, 'the refused connections are in the past');
});

test('logged errors about servers other than the API server are ignored', () => {
  const { fault, sentence } = classifyUnresponsive((kubelet) => {
    apiUnreachableFromNode(kubelet);
    Object.assign(kubelet.journal, { apiUnreachable: 9, serverCertificateUntrusted: 9 });
  });
  assert.equal(fault, undefined);
  assert.match(sentence, /\bLease\b/);
});

test('an observation from an older release, without error details, is still used', () => {
  const { fault } = classifyUnresponsive((kubelet) => {
    delete kubelet.apiFaults;
    kubelet.journal.apiUnreachable = 9;
  });
  assert.equal(fault, 'cut-off');
});

test('a hung kubelet without a certificate counts as lost, because a restart alone would not help', () => {
  const { standing, fault } = classifyUnresponsive((kubelet) => {
    kubelet.healthz = 'silent';
    kubelet.clientCertificate = { state: 'missing' };
  });
  assert.deepEqual([standing, fault], ['lost', undefined]);
});
