import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { kubeletRestartRefusals } from '../../../../domain/runbooks/kubelet-restart/refusals.ts';
import { blocker } from '../../../support/faults/rhcos.ts';
import { type RestartFixture, restartVerdict } from '../../../support/kubelet/stalls.ts';
import { apiUnreachable, kubeletOf, masterOf, secondsAfter } from '../../../support/observations.ts';
import { ownRefusals } from '../../../support/refusals.ts';

/** Each case is a hung kubelet on master-1 plus one change. */
const onMaster: [string, string, (asked: RestartFixture) => unknown][] = [
  [
    'the observation is eleven minutes old',
    'EvidenceIncomplete',
    ({ decision }) => (decision.now = secondsAfter(decision.now, 660)),
  ],
  [
    'the API is unreachable, and the node is no master',
    'ApiUnreachable',
    ({ observation, node }) => {
      apiUnreachable(observation);
      node('master-1').isMaster = false;
    },
  ],
  ['the kubelets were not inspected', 'EvidenceIncomplete', ({ decision }) => delete decision.closer],
  [
    'it may be cordoned',
    'EvidenceIncomplete',
    ({ closer }) => (closer.nodesUnread = unknown('403', 'GET nodes')),
  ],
  ['it is cordoned', 'NodeCordoned', ({ node }) => (node('master-1').cordoned = true)],
  ['its unit is masked', 'KubeletMasked', ({ on }) => (on('master-1').unit.loadState = 'masked')],
  [
    'its kubelet is not a systemd unit',
    'KubeletNotInstalled',
    ({ on }) => (on('master-1').unit.loadState = 'not-found'),
  ],
  [
    'it is already restarting',
    'KubeletStarting',
    ({ on }) => {
      Object.assign(on('master-1').unit, { activeState: 'activating', subState: 'auto-restart' });
      on('master-1').healthz = 'refused';
    },
  ],
  [
    'its certificate has expired',
    'CertificateUnusable',
    ({ on }) => (on('master-1').certificateFault = 'expired'),
  ],
  [
    'the API server rejects its certificate',
    'CertificateUnusable',
    ({ on }) => (on('master-1').api = { accepted: 'rejected' }),
  ],
  [
    'it cannot reach the API server for an unknown reason',
    'NodeCutOff',
    ({ on }) => (on('master-1').api = { accepted: 'unknown', detail: 'exit code 35' }),
  ],
  ['its disk is full', 'NoRoomForBackup', ({ on }) => (on('master-1').disk.freeBytes = 4096)],
  ['its disk is read-only', 'DiskReadOnly', ({ on }) => (on('master-1').disk.writable = false)],
  [
    'it is in uninterruptible sleep',
    'StuckInKernel',
    ({ on }) => (on('master-1').process!.stuckIn = ['nfs_wait_bit_killable']),
  ],
  [
    'the API server on another master is unhealthy',
    'OtherMasterUnhealthy',
    ({ observation }) =>
      (masterOf(observation, 'master-2').apiServer = known({ healthy: false, detail: '503' }, '')),
  ],
  [
    'the remediators cannot be read',
    'EvidenceIncomplete',
    ({ observation }) => (observation.platform.remediators = unknown('Forbidden', '')),
  ],
  [
    'a manifest has been moved away',
    'ManifestChanged',
    ({ observation }) =>
      kubeletOf(observation, 'master-1').orphanPods.push({ namespace: 'openshift-etcd', name: 'etcd' }),
  ],
  [
    'its manifests could not be read',
    'EvidenceIncomplete',
    ({ observation }) => (masterOf(observation, 'master-1').kubelet = unknown('no result', 'ssh')),
  ],
  [
    'its runtime is also hung and a mirror pod has no manifest',
    'ManifestChanged',
    ({ observation, on }) => {
      kubeletOf(observation, 'master-1').manifests.pop();
      kubeletOf(observation, 'master-1').runtime = 'silent';
      on('master-1').runtime.state = 'silent';
    },
  ],
  [
    'its runtime unit is unknown',
    'EvidenceIncomplete',
    ({ on }) => (on('master-1').runtime = { unit: '', state: 'silent' }),
  ],
  [
    'this master is not in the inventory',
    'UnknownNode',
    ({ observation }) => (masterOf(observation, 'master-1').name = 'master-9'),
  ],
  ['the worker reports no script hashes', 'EvidenceIncomplete', ({ decision }) => (decision.scripts = {})],
];

const sentNothing = ({ node }: RestartFixture) =>
  (node('worker-1').kubelet = unknown('no marker', 'ssh', 'OutcomeUnknown'));

const reached = new Set<string>();

for (const [what, reason, change] of onMaster) {
  test(`a hung kubelet is not restarted if ${what}: ${reason}`, async () => {
    const verdict = await restartVerdict({ 'master-1': { hangs: 'kubelet' } }, change);
    assert.ok(verdict.kind === 'refuse', verdict.kind);
    assert.equal(verdict.reason, reason, verdict.because);
    assert.match(verdict.handOver, new RegExp(`cpr explain ${reason}`));
    reached.add(reason);
  });
}

for (const [fault, expected] of Object.entries({
  dns: /DNS server/,
  refused: /load balancer/,
  timedOut: /firewall/,
  unroutable: /no route/,
  certificate: /does not trust/,
})) {
  test(`the network fault between the node and the API is named: ${fault}`, async () => {
    const verdict = await restartVerdict({ 'worker-1': { kubeletActive: false } }, ({ on }) => {
      on('worker-1').api = { accepted: 'unknown', fault: fault as 'dns', detail: 'curl: no answer' };
    });
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeCutOff');
    assert.match(verdict.because, expected);
  });
}

test('a stopped runtime and a stopped kubelet on a master are both started', async () => {
  const verdict = await restartVerdict({ 'master-1': { kubeletActive: false } }, ({ observation, on }) => {
    kubeletOf(observation, 'master-1').runtime = 'silent';
    on('master-1').runtime.state = 'stopped';
  });
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assert.match(verdict.plan.steps.map(({ id }) => id).join(), /restart-runtime,restart,/);
});

test('the hung runtime of a named master is restarted although its Node cannot be read', async () => {
  const verdict = await restartVerdict(
    { 'master-1': { hangs: 'runtime' } },
    ({ closer }) => (closer.nodesUnread = unknown('no response within 5 s', 'GET nodes')),
    'master-1',
  );
  assert.ok(verdict.kind === 'proceed', verdict.because);
});

test('an unknown node name is refused', async () => {
  const verdict = await restartVerdict({ 'master-1': { hangs: 'kubelet' } }, undefined, 'worker-7');
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'UnknownNode');
});

test('a node that is missing from the API or the inventory is refused', async () => {
  const verdict = await restartVerdict(
    {},
    ({ node }) => (node('master-1').kubelet = unknown('add it to the inventory', 'ssh', 'UnknownNode')),
    'master-1',
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'UnknownNode');
});

test('an unresponsive node that is unreachable over SSH is not reported as healthy, named or not', async () => {
  const closed = { 'worker-1': { kubeletActive: false, sshReachable: false } };
  for (const named of [undefined, 'worker-1']) {
    const verdict = await restartVerdict(closed, undefined, named);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeUnreachable', verdict.because);
  }
});

test('a script that returned no result is not mistaken for an SSH failure', async () => {
  const verdict = await restartVerdict({ 'worker-1': { kubeletActive: false } }, sentNothing, 'worker-1');
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete');
});

test('the cluster is not reported as healthy while unresponsive worker nodes were not inspected', async () => {
  const verdict = await restartVerdict({}, ({ closer }) => (closer.notExamined = 40));
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete');
  assert.match(verdict.because, /^40 worker nodes .*--node/);
});

test('a manifest removed while only the runtime is hung is detected from its mirror pod', async () => {
  const verdict = await restartVerdict({ 'master-1': { hangs: 'runtime' } }, ({ observation }) =>
    kubeletOf(observation, 'master-1').manifests.shift(),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'ManifestChanged', verdict.because);
});

test('a hung runtime is restarted if the pod that lacks its manifest is already down', async () => {
  const verdict = await restartVerdict({ 'master-1': { hangs: 'runtime' } }, ({ observation }) => {
    const kubelet = kubeletOf(observation, 'master-1');
    kubelet.manifests = kubelet.manifests.filter(({ podName }) => podName !== 'etcd');
    masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, '');
  });
  assert.equal(verdict.kind, 'proceed', verdict.because);
});

test('a hung runtime is not restarted if the mirror pods are unknown, because the impact is unknown', async () => {
  const verdict = await restartVerdict(
    { 'master-1': { hangs: 'runtime' } },
    ({ observation }) => (masterOf(observation, 'master-1').mirrorPods = unknown('HTTP 500', 'GET pods')),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete', verdict.because);
});

test('a kubelet that would start an empty etcd cluster stays stopped', async () => {
  const verdict = await restartVerdict(
    { 'master-0': { kubeletActive: false } },
    ({ observation }) => (kubeletOf(observation, 'master-0').etcdWouldStartEmpty = true),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EtcdWouldStartEmpty', verdict.because);
});

test('a kubelet that waits for another unit is not started', async () => {
  const verdict = await restartVerdict(
    { 'master-0': { kubeletActive: false } },
    ({ observation }) => (kubeletOf(observation, 'master-0').blocker = blocker),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'UnitBlocked', verdict.because);
  assert.ok(verdict.evidence.some(({ fact }) => fact.includes(blocker.error!)));
});

test('every refusal of KubeletRestart is covered by a case above', () => {
  assert.deepEqual(
    ownRefusals(kubeletRestartRefusals).filter((reason) => !reached.has(reason)),
    ['NodeHealthy'],
    'NodeHealthy is covered in decide.test.ts',
  );
});
