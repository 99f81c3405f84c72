import assert from 'node:assert/strict';
import { test } from 'node:test';
import { activitiesOn } from '../../../../activities/simulator/activities.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { CertificateDecision } from '../../../../domain/runbooks/node-certificates/decide.ts';
import type { NodeCsrStatus } from '../../../../domain/runbooks/node-certificates/observation.ts';
import { certificateRefusals } from '../../../../domain/runbooks/node-certificates/refusals.ts';
import { nodeCertificates } from '../../../../domain/runbooks/node-certificates/runbook.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { afterLongShutdown } from '../../../support/certificates.ts';
import { withKubeadmKubelets } from '../../../support/kubelet/kubeadm.ts';
import { healthyObservation, kubeletCsr, secondsAfter } from '../../../support/observations.ts';
import { ownRefusals } from '../../../support/refusals.ts';

/** Decides for a cluster that was off for weeks, in which every kubelet is waiting, after one change. */
async function decideWith(
  change: (input: CertificateDecision, nodes: NodeCsrStatus[]) => unknown = () => {},
) {
  const cluster = afterLongShutdown('lab');
  const activities = activitiesOn(cluster);
  const observation = await activities.observeControlPlane({ cluster: 'lab' });
  const details = await activities.readAwaitedCertificates({ cluster: 'lab' });
  const input: CertificateDecision = {
    observation,
    closer: details,
    request: { cluster: 'lab', requester: 'anna', origin: 'cli' },
    policy: defaultPolicy,
    runId: 'r1',
    scripts: cluster.scripts,
    now: observation.at,
  };
  change(input, details.nodes.known ? details.nodes.value : []);
  return decideRunbook(nodeCertificates, input, digestOf);
}

async function plan(change?: Parameters<typeof decideWith>[0]) {
  const verdict = await decideWith(change);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return verdict;
}

const clearPending = (nodes: NodeCsrStatus[]) => {
  for (const node of nodes) node.pending = { client: 0, serving: 0 };
};

const refusals: [string, string, Parameters<typeof decideWith>[0]][] = [
  ['EvidenceIncomplete', 'the observation is stale', (input) => (input.now = '2030-01-01T00:00:00Z')],
  ['ApiUnreachable', 'the API is unreachable', ({ observation }) => (observation.api = unknown('no', 'GET'))],
  ['EvidenceIncomplete', 'the CSRs could not be read', ({ closer }) => (closer.nodes = unknown('no', 'GET'))],
  ['UnknownNode', 'no Node has that name', ({ request }) => (request.node = 'worker-9')],
  ['NothingAwaited', 'no node is waiting', (_, nodes) => clearPending(nodes)],
  [
    'NothingAwaited',
    'other nodes are waiting, but not the named node',
    ({ request }, nodes) => {
      request.node = 'worker-0';
      clearPending(nodes.filter(({ name }) => name === 'worker-0'));
    },
  ],
  [
    'SignerDown',
    'the signer is down',
    ({ observation: { signer } }) => signer.known && (signer.value.alive = false),
  ],
  [
    'PowersMissing',
    'cpr can only approve client certificates',
    ({ closer: { powers } }) => powers.known && (powers.value.approveServing = false),
  ],
  [
    'EvidenceIncomplete',
    'the permissions of cpr are unknown',
    ({ closer }) => (closer.powers = unknown('no', 'GET')),
  ],
  [
    'OtherMasterUnhealthy',
    'etcd has no quorum',
    ({ observation: { masters } }) => {
      for (const { etcd } of masters.slice(1)) if (etcd.known) etcd.value.healthy = false;
    },
  ],
  [
    'OtherMasterUnknown',
    'most etcd members could not be queried',
    ({ observation: { masters } }) => {
      for (const master of masters.slice(1)) master.etcd = unknown('no', 'ssh');
    },
  ],
  [
    'OtherMasterUnknown',
    'the inventory lists one of three masters',
    ({ observation }) => (observation.masters = observation.masters.slice(1, 2)),
  ],
  ['EvidenceIncomplete', 'the worker reports no script hashes', (input) => (input.scripts = {})],
];

for (const [reason, when, change] of refusals) {
  test(`${reason} when ${when}`, async () => {
    const verdict = await decideWith(change);
    assert.equal(verdict.kind === 'refuse' ? verdict.reason : verdict.kind, reason);
  });
}

test('every refusal specific to NodeCertificates is covered by a case above', () => {
  for (const reason of ownRefusals(certificateRefusals))
    assert.ok(
      refusals.some(([one]) => one === reason),
      reason,
    );
});

test('one plan covers all nodes, masters first', async () => {
  const { plan: made, evidence } = await plan();
  assert.deepEqual(
    made.steps.map(({ id, risk }) => [id, risk]),
    [
      ['masters', 'irreversible'],
      ['workers', 'irreversible'],
      ['verify', 'reversible'],
    ],
  );
  assert.deepEqual(made.pins, {
    ...made.pins,
    masters: ['master-0', 'master-1', 'master-2'],
    workers: ['worker-0', 'worker-1'],
  });
  assert.equal(evidence.filter(({ fact }) => fact.includes('is waiting for a client certificate')).length, 5);
});

test('the plan for a named node covers only that node', async () => {
  const { plan: made } = await plan(({ request }) => (request.node = 'worker-1'));
  assert.equal(made.target, 'worker-1');
  assert.deepEqual(made.pins, { ...made.pins, masters: [], workers: ['worker-1'] });
  assert.deepEqual(
    made.steps.map(({ id }) => id),
    ['workers', 'verify'],
  );
});

test('the plan stays the same while nodes come up, resubmit CSRs or are approved externally', async () => {
  const { digest } = await plan();
  const later = await plan(({ closer }, nodes) => {
    clearPending(nodes.slice(0, 2));
    Object.assign(nodes[0]!, { ready: 'True' });
    nodes[3]!.pending = { client: 3, serving: 1 };
    closer.strangers = [{ because: 'for a Node that is not in this cluster', count: 7, examples: ['csr-1'] }];
  });
  assert.equal(later.digest, digest);
});

test('one unhealthy etcd member does not block the plan', async () => {
  await plan(({ observation: { masters } }) => (masters[2]!.etcd = unknown('no', 'ssh')));
});

test('CSRs that no kubelet submitted are reported but do not lead to a plan', async () => {
  const cluster = afterLongShutdown('lab');
  for (const node of Object.values({ ...cluster.nodes, ...cluster.workers })) node.certificate = 'present';
  cluster.csrs.push(kubeletCsr('worker-9', { name: 'csr-strange', createdAt: new Date().toISOString() }));
  const details = await activitiesOn(cluster).readAwaitedCertificates({ cluster: 'lab' });
  const verdict = await decideWith((input) => (input.closer = details));
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NothingAwaited');
  assert.match(JSON.stringify(verdict.evidence), /ignored: 1 CSR .*not in this cluster \(csr-strange\)/);
});

test('the run waits while the Nodes of kubelets without a certificate are still Ready', async () => {
  const verdict = await decideWith(({ observation }, nodes) => {
    clearPending(nodes);
    for (const { node } of observation.masters) if (node.known) node.value.ready = 'True';
  });
  assert.equal(verdict.kind === 'wait' && verdict.reason, 'NodeStatusStale', verdict.because);
});

test('the plan counts the worker nodes without a host key', async () => {
  const verdict = await plan(({ closer }) => (closer.withoutHostKey = ['worker-1']));
  assert.match(verdict.plan.residualRisk[0]!, /1 of 2 worker nodes \(worker-1\)/);
});

test('on kubeadm, the plan names no bootstrap account, and warns that serving CSRs will wait again', async () => {
  const { plan: made } = await plan(({ observation }) => withKubeadmKubelets(observation));
  assert.doesNotMatch(JSON.stringify(made), /bootstrapper|`oc |30 days/);
  assert.match(made.residualRisk.join(), /one year.*serving CSRs/);
});

const remedyFor = (kind: 'client' | 'serving', requester: string) => {
  const observation = withKubeadmKubelets(healthyObservation());
  const createdAt = secondsAfter(observation.at, -300);
  observation.waitingRequests = known([{ name: 'csr-1', kind, requester, createdAt }], 'GET csr');
  const [finding] = diagnose(observation, known({ runs: [], leaseWatched: false }, ''));
  assert.equal(finding?.code, 'CertificateRequestsWaiting');
  return 'runbook' in finding.remedy ? finding.remedy.runbook : 'manual';
};

test('on kubeadm, the runbook is not proposed for a CSR made with a bootstrap token', () => {
  assert.equal(remedyFor('serving', 'system:node:master-1'), 'NodeCertificates');
  assert.equal(remedyFor('client', 'system:bootstrap:abcdef'), 'manual');
});
