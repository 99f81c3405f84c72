import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { withFault } from '../../faults/broken.ts';
import { requestsByCpr, writesByCpr } from '../../support/checks/audit.ts';
import { fingerprint } from '../../support/checks/fingerprint.ts';
import { requireHealthyEtcd, requireSteady, whileEtcdBroken } from '../../support/etcd/cases.ts';
import { memberLines } from '../../support/etcd/operator.ts';
import { openEtcdFixture, recoverEtcd } from '../../support/etcd/recoveries.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { preservedState, retainedPaths } from '../../support/leftovers.ts';
import { labs, useLab } from '../../support/use-lab.ts';

const lab = await useLab(labs.openshift);
/** With no wait time, conditions that the run would wait for are refused immediately. */
const fixture = await openEtcdFixture({ patience: '0s' });
await fixture.startWorker();
after(() => fixture[Symbol.asyncDispose]());

const NODE = 'master-1';
const options = { progress: silentProgress() };

test('a healthy cluster is not changed', async () => {
  await requireHealthyEtcd(lab);
  await assertRefused('EtcdHealthy');
});

/** Faults added on top of lost data, which alone would be repaired. Each is reverted before the next. */
const onTop: readonly [fault: string, node: string, ...reasons: string[]][] = [
  ['operator-unmanaged', NODE, 'OperatorUnmanaged'],
  ['override-foreign', NODE, 'ForeignOverride'],
  ['release-unknown', NODE, 'UnsupportedRelease'],
  ['topology-single', NODE, 'TopologyNotSupported'],
  ['upgrade-in-progress', NODE, 'UpgradeInProgress'],
  ['machine-config-updating', NODE, 'MachineConfigRollOut'],
  ['etcd-no-space', 'master-0', 'EtcdOutOfSpace'],
  // The first reason applies 40 s after the last Lease renewal, the second a few seconds later when the Node is not
  // Ready.
  ['kubelet-anonymous', NODE, 'KubeletNotAuthenticated', 'NodeNotReady'],
  ['etcd-member-stopped', 'master-2', 'QuorumLost'],
];

test('lost data combined with a second fault is refused', async (t) => {
  await requireHealthyEtcd(lab);
  await whileEtcdBroken(lab, { fault: 'etcd-data-lost', node: NODE }, async () => {
    for (const [fault, node, ...reasons] of onTop) {
      await t.test(`${fault}: ${reasons.join(' or ')}`, () =>
        withFault(lab, fault, node, () => assertRefused(...reasons)),
      );
    }
  });
});

/** The learner must be added first, because etcd rejects new members while one is unhealthy. */
test('lost data and a leftover learner: LearnerInTheWay', async () => {
  await requireSteady(lab);
  const learner = faultNamed('etcd-learner-left');
  try {
    await learner.break(lab, NODE, options);
    await whileEtcdBroken(lab, { fault: 'etcd-data-lost', node: NODE }, async () => {
      await assertRefused('LearnerInTheWay');
      await learner.healByForce(lab, NODE, options);
    });
  } finally {
    await learner.healByForce(lab, NODE, options);
  }
});

/** Asserts a refusal with one of these reasons and a next step, and that the audit logs and files show no change. */
async function assertRefused(...reasons: string[]): Promise<void> {
  const since = new Date().toISOString();
  const quorum = !reasons.includes('QuorumLost');
  const before = await mutableState(quorum);
  const recovery = await recoverEtcd(fixture, { node: NODE });
  const { outcome, report } = await waitForResult(recovery, 5 * 60_000);
  const { status, reason = 'none', handOver: nextStep = '' } = outcome;
  assert.equal(status, 'refused', outcome.sentence);
  assert.ok(
    reasons.some((one) => one === reason),
    `${reason}: ${outcome.sentence}`,
  );
  assert.match(
    nextStep,
    reasons.includes('NodeNotReady') ? /KubeletAuthRecovery/ : /./,
    'the outcome includes a next step',
  );
  assert.match(report, new RegExp(reason));
  assert.ok((await requestsByCpr(lab, since)) > 0, "the audit log has cpr's reads, so it would show a write");
  assert.deepEqual(await writesByCpr(lab, since), []);
  assert.deepEqual(await retainedPaths(lab), []);
  assert.deepEqual(await mutableState(quorum), before);
}

/** Without quorum, neither the API nor etcd responds, so only the files can be compared. */
async function mutableState(quorum: boolean): Promise<unknown> {
  const files = await Promise.all(lab.masters.map((node) => fingerprint(lab, node)));
  if (!quorum) return files;
  return [files, await preservedState(lab), await memberLines(lab, 'master-0')];
}
