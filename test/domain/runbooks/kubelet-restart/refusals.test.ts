import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { kubeletRestartRefusals } from '../../../../domain/runbooks/kubelet-restart/refusals.ts';
import { apiUnreachable, kubeletOf, masterOf, secondsAfter } from '../../../support/observations.ts';
import { ownRefusals } from '../../../support/refusals.ts';
import { type Asked, judgeStalled } from '../../../support/stalls.ts';

/** Each is a kubelet that hangs on master-1, and one thing more. */
const onMaster: [string, string, (asked: Asked) => unknown][] = [
  [
    'the look is eleven minutes old',
    'EvidenceIncomplete',
    ({ decision }) => (decision.now = secondsAfter(decision.now, 660)),
  ],
  ['the API does not answer', 'ApiUnreachable', ({ observation }) => apiUnreachable(observation)],
  ['nobody has examined the kubelets', 'EvidenceIncomplete', ({ decision }) => delete decision.closer],
  ['it is cordoned', 'NodeCordoned', ({ node }) => (node('master-1').cordoned = true)],
  ['its unit is masked', 'KubeletMasked', ({ on }) => (on('master-1').unit.loadState = 'masked')],
  [
    'its kubelet is no unit of systemd',
    'KubeletNotInstalled',
    ({ on }) => (on('master-1').unit.loadState = 'not-found'),
  ],
  [
    'it is starting again by itself',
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
    'the API server does not answer it, and nobody knows why',
    'NodeCutOff',
    ({ on }) => (on('master-1').api = { accepted: 'unknown', detail: 'exit code 35' }),
  ],
  ['its disk is full', 'NoRoomForBackup', ({ on }) => (on('master-1').disk.freeBytes = 4096)],
  ['its disk cannot be written', 'DiskReadOnly', ({ on }) => (on('master-1').disk.writable = false)],
  [
    'it waits in the kernel',
    'StuckInKernel',
    ({ on }) => (on('master-1').process!.stuckIn = ['nfs_wait_bit_killable']),
  ],
  [
    'etcd on another master is unhealthy',
    'OtherMasterUnhealthy',
    ({ observation }) =>
      (masterOf(observation, 'master-2').etcd = known({ healthy: false, detail: '503' }, '')),
  ],
  [
    'nobody knows what else might reboot a master',
    'EvidenceIncomplete',
    ({ observation }) => (observation.platform.remediators = unknown('Forbidden', '')),
  ],
  [
    'a manifest was moved away meanwhile',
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
    'its runtime hangs too, and a mirror pod has no manifest',
    'ManifestChanged',
    ({ observation, on }) => {
      kubeletOf(observation, 'master-1').manifests.pop();
      kubeletOf(observation, 'master-1').runtime = 'silent';
      on('master-1').runtime.state = 'silent';
    },
  ],
  [
    'nobody knows which unit its runtime is',
    'EvidenceIncomplete',
    ({ on }) => (on('master-1').runtime = { unit: '', state: 'silent' }),
  ],
  [
    'the inventory does not name this master',
    'UnknownNode',
    ({ observation }) => (masterOf(observation, 'master-1').name = 'master-9'),
  ],
  [
    'the worker does not say what it would run',
    'EvidenceIncomplete',
    ({ decision }) => (decision.scripts = {}),
  ],
];

const sentNothing = ({ node }: Asked) =>
  (node('worker-1').kubelet = unknown('no marker', 'ssh', 'OutcomeUnknown'));

const reached = new Set<string>();

for (const [what, reason, change] of onMaster) {
  test(`a kubelet that hangs is not restarted if ${what}: ${reason}`, async () => {
    const verdict = await judgeStalled({ 'master-1': { hangs: 'kubelet' } }, change);
    assert.ok(verdict.kind === 'refuse', verdict.kind);
    assert.equal(verdict.reason, reason, verdict.because);
    assert.match(verdict.handOver, new RegExp(`cpr explain ${reason}`));
    reached.add(reason);
  });
}

for (const [fault, said] of Object.entries({
  dns: /DNS server/,
  refused: /load balancer/,
  timedOut: /firewall/,
  unroutable: /no route/,
  certificate: /does not trust/,
})) {
  test(`what is between the node and the API is named: ${fault}`, async () => {
    const verdict = await judgeStalled({ 'worker-1': { kubeletActive: false } }, ({ on }) => {
      on('worker-1').api = { accepted: 'unknown', fault: fault as 'dns', detail: 'curl: no answer' };
    });
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeCutOff');
    assert.match(verdict.because, said);
  });
}

test('a master whose runtime and kubelet are both stopped gets both started', async () => {
  const verdict = await judgeStalled({ 'master-1': { kubeletActive: false } }, ({ observation, on }) => {
    kubeletOf(observation, 'master-1').runtime = 'silent';
    on('master-1').runtime.state = 'stopped';
  });
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assert.match(verdict.plan.steps.map(({ id }) => id).join(), /restart-runtime,restart,/);
});

test('a node that nobody knows is refused by its name', async () => {
  const verdict = await judgeStalled({ 'master-1': { hangs: 'kubelet' } }, undefined, 'worker-7');
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'UnknownNode');
});

test('so is one that the API does not know, or a master that the inventory lacks', async () => {
  const verdict = await judgeStalled(
    {},
    ({ node }) => (node('master-1').kubelet = unknown('add it to the inventory', 'ssh', 'UnknownNode')),
    'master-1',
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'UnknownNode');
});

test('with ssh closed a silent node is not called healthy, named or not', async () => {
  const closed = { 'worker-1': { kubeletActive: false, sshReachable: false } };
  for (const named of [undefined, 'worker-1']) {
    const verdict = await judgeStalled(closed, undefined, named);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeUnreachable', verdict.because);
  }
});

test('a script that sent no result is not taken for closed ssh', async () => {
  const verdict = await judgeStalled({ 'worker-1': { kubeletActive: false } }, sentNothing, 'worker-1');
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete');
});

test('while silent workers were not examined, nothing is called healthy', async () => {
  const verdict = await judgeStalled({}, ({ closer }) => (closer.notExamined = 40));
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete');
  assert.match(verdict.because, /^40 workers .*--node/);
});

test('a manifest that went while only the runtime hangs is noticed by its mirror pod', async () => {
  const verdict = await judgeStalled({ 'master-1': { hangs: 'runtime' } }, ({ observation }) =>
    kubeletOf(observation, 'master-1').manifests.shift(),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'ManifestChanged', verdict.because);
});

test('while only the runtime hangs and the mirror pods are not known, nobody knows what would be stopped', async () => {
  const verdict = await judgeStalled(
    { 'master-1': { hangs: 'runtime' } },
    ({ observation }) => (masterOf(observation, 'master-1').mirrorPods = unknown('HTTP 500', 'GET pods')),
  );
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'EvidenceIncomplete', verdict.because);
});

test('every refusal of KubeletRestart is reached above', () => {
  assert.deepEqual(
    ownRefusals(kubeletRestartRefusals).filter((reason) => !reached.has(reason)),
    ['NodeHealthy'],
    'and NodeHealthy by the look-alikes, in decide.test.ts',
  );
});
