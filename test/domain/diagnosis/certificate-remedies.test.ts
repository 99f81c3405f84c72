import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observationOf } from '../../../activities/simulator/observe.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { isFixedBy } from '../../../domain/diagnosis/causes/causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { nodeIn } from '../../activities/simulator/state.ts';
import { afterLongShutdown } from '../../support/certificates.ts';
import { kubeletOf } from '../../support/observations.ts';

const masters = ['master-0', 'master-1', 'master-2'];

/** The runbooks offered while the kubelets on these masters are waiting for a certificate. */
function remedies(
  waiting: string[],
  change: (cluster: ReturnType<typeof afterLongShutdown>) => void = () => {},
) {
  const cluster = afterLongShutdown('lab', []);
  for (const name of masters.filter((one) => !waiting.includes(one))) {
    nodeIn(cluster, name).certificate = 'present';
    cluster.csrs = cluster.csrs.filter(({ commonName }) => commonName !== `system:node:${name}`);
  }
  change(cluster);
  const findings = diagnose(observationOf(cluster, new Date()), known({ runs: [], leaseWatched: false }, ''));
  return ['KubeletAuthRecovery', 'NodeCertificates'].filter((runbook) =>
    findings.some((finding) => isFixedBy(runbook, finding)),
  );
}

test('KubeletAuthRecovery is offered when one master is waiting for CSR approval', () => {
  assert.deepEqual(remedies(['master-1']), ['KubeletAuthRecovery']);
});

test('NodeCertificates is offered when several masters are waiting for CSR approval', () => {
  assert.deepEqual(remedies(['master-1', 'master-2']), ['NodeCertificates']);
  assert.deepEqual(remedies(masters), ['NodeCertificates']);
});

test('KubeletAuthRecovery is offered when several masters have a rejected bootstrap credential', () => {
  const reject = (cluster: ReturnType<typeof afterLongShutdown>) => {
    cluster.csrs = [];
    for (const name of masters)
      nodeIn(cluster, name).bootstrap = { sha256: 'de'.repeat(32), kind: 'rejected' };
  };
  assert.deepEqual(remedies(masters, reject), ['KubeletAuthRecovery']);
});

test('the remedy for a cluster that was shut down depends on whether its bootstrap credentials are accepted', () => {
  for (const [accepted, expected] of [
    ['yes', 'NodeCertificates'],
    ['rejected', 'KubeletAuthRecovery'],
  ] as const) {
    const cluster = afterLongShutdown('lab', []);
    if (accepted === 'rejected') cluster.csrs = [];
    const observation = observationOf(cluster, new Date());
    const certificate = kubeletOf(
      observationOf(withCertificates(), new Date()),
      'master-0',
    ).clientCertificate;
    for (const name of masters) {
      const kubelet = kubeletOf(observation, name);
      kubelet.bootstrap.accepted = accepted;
      kubelet.clientCertificate = {
        ...certificate,
        commonName: `system:node:${name}`,
        notBefore: ago(47),
        notAfter: ago(17),
      } as typeof certificate;
    }
    const [first] = diagnose(observation, known({ runs: [], leaseWatched: false }, ''));
    assert.equal(first?.code, 'ClusterWasOff');
    assert.deepEqual(first.remedy, { runbook: expected, target: 'lab' });
  }
});

function ago(days: number): string {
  return new Date(Date.now() - days * 86_400_000).toISOString();
}

function withCertificates() {
  const cluster = afterLongShutdown('lab', []);
  for (const name of masters) nodeIn(cluster, name).certificate = 'present';
  return cluster;
}
