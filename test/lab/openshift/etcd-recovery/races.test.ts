import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { RunState } from '../../../../domain/run/run.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { type EtcdMember, parseMembers } from '../../../../lab/faults/shared/etcd-members.ts';
import { changeDelays, DEFAULT_DELAYS, readDelays, SHORT_ROLLOUTS } from '../../../../lab/platform/delays.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { requestsByCpr, writesByCpr } from '../../support/checks/audit.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { recoverFrom, requireHealthyEtcd, requireSteady, whileEtcdBroken } from '../../support/etcd/cases.ts';
import {
  assertCertificatesHaveAddress,
  assertEtcdHealthy,
  assertSecretsHaveAddress,
} from '../../support/etcd/health.ts';
import { memberLines, override, revisionOf, until, untilThreeVoters } from '../../support/etcd/operator.ts';
import {
  openEtcdFixture,
  recoverEtcd,
  untilEtcdApprovalRequest,
  untilRun,
} from '../../support/etcd/recoveries.ts';
import { makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { approve, waitForResult } from '../../support/lab-fixture.ts';
import { assertNothingLeft, preservedState, removeRetained, retainedPaths } from '../../support/leftovers.ts';
import { useLab } from '../../support/use-lab.ts';

const progress = silentProgress();
const lab = await useLab({ platform: 'main', delays: SHORT_ROLLOUTS });
// Other files cover the default of two observations two minutes apart.
const fixture = await openEtcdFixture({ seenFor: '20s' });
const shim = makeSshShim();
await fixture.startWorker({ path: shim.directory });
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
});

const NODE = 'master-1';

test('if the member is manually removed and re-added during the run, the run succeeds and removes no other member', async () => {
  await requireHealthyEtcd(lab);
  const others = await memberIdsExcept(NODE);
  await whileEtcdBroken(lab, { fault: 'etcd-data-lost', node: NODE }, async () => {
    const before = await preservedState(lab);
    const recovery = await recoverEtcd(fixture, { node: NODE });
    await untilEtcdApprovalRequest(recovery);
    // Hold before the snapshot copy, which precedes the removal.
    shim.holdAt({ script: 'stream-snapshot', when: 'before', after: 'snapshot-etcd' });
    await approve(recovery);
    await until('the run is held in its second step', 5, async () => shim.sprung() || 'not yet');
    await replaceMemberManually();
    shim.release();
    const { outcome, report, state } = await waitForResult(recovery, 25 * 60_000);
    assert.ok(['healed', 'resolved'].includes(outcome.status), outcome.sentence);
    const removal = state.steps.find(({ id }) => id === 'remove-member');
    assert.notEqual(removal?.state, 'done', removal?.note);
    await untilThreeVoters(lab, 'master-0');
    assert.deepEqual(await memberIdsExcept(NODE), others);
    await assertNothingLeft(lab, before, report);
  });
  await assertHealthyAndClean(fixture);
});

test('the run reports that it is waiting for a lagging Machine, and continues once the Machine is updated', async (t) => {
  const stuck = faultNamed('machine-status-stuck');
  const follow = () => stuck.healByForce(lab, 'master-2', { progress });
  await requireHealthyEtcd(lab);
  // An earlier failed test may have left files behind.
  await removeRetained(lab);
  try {
    await stuck.break(lab, 'master-2', { progress });
    await whileEtcdBroken(lab, { fault: 'etcd-address-change', node: 'master-2' }, () => lagging(t, follow));
  } finally {
    await follow();
  }
});

function lags({ verdict }: RunState): boolean {
  return verdict?.kind === 'wait' && verdict.reason === 'MachineLags';
}

async function lagging(t: TestContext, follow: () => Promise<void>): Promise<void> {
  const recovery = await recoverEtcd(fixture, { node: 'master-2', dryRun: true });
  try {
    await untilRun(recovery, 'MachineLags', lags);
    await assertRefusedWithoutWaiting('master-2');
    await follow();
    const { outcome } = await waitForResult(recovery, 10 * 60_000);
    assert.equal(outcome.status, 'dry-run', outcome.sentence);
  } finally {
    // The run may already have finished.
    await recovery.terminate('the test is over').catch(() => {});
  }
  // Continue with the same fault. The operator has removed the member by now.
  await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-2', broken: true });
}

test('address change during a rollout: the stale certificates are detected and renewed', async (t) => {
  const before = readDelays(lab.settings);
  // The rollout must last until the node is back. Its speed does not matter afterward.
  changeDelays(lab.settings, { installerWaitSeconds: DEFAULT_DELAYS.installerWaitSeconds });
  const beforehand = async () => changeDelays(lab.settings, before);
  try {
    await recoverFrom(t, fixture, {
      fault: 'etcd-address-change-mid-roll-out',
      node: 'master-0',
      beforehand,
      mayLoseQuorum: true,
    });
  } finally {
    changeDelays(lab.settings, before);
  }
});

test('if the operator repairs an address change on its own, the run resolves without making changes', async () => {
  await requireSteady(lab);
  await removeRetained(lab);
  await whileEtcdBroken(lab, { fault: 'etcd-address-change', node: NODE }, async () => {
    await overrideQuorumGuardOnce();
    await assertResolvedWithoutChanges();
  });
});

/**
 * The quorum guard stays open for a few seconds until the operator notices the missing member. That window has passed
 * here, so override the guard for long enough to create one revision.
 */
async function overrideQuorumGuardOnce(): Promise<void> {
  await until('the operator has removed the stale member', 5, async () => {
    const now = await members();
    return now.every(({ name }) => name !== NODE) || JSON.stringify(now);
  });
  await until('its certificates are renewed', 5, async () => {
    await assertSecretsHaveAddress(lab, NODE);
    return true;
  });
  const revision = await revisionOf(lab);
  await override(lab, 'on');
  try {
    await until('a newer revision', 5, async () => (await revisionOf(lab)) > revision || 'not yet');
  } finally {
    await override(lab, 'off');
  }
}

async function assertResolvedWithoutChanges(): Promise<void> {
  const since = new Date().toISOString();
  const { outcome, state } = await waitForResult(await recoverEtcd(fixture, { node: NODE }), 15 * 60_000);
  assert.equal(outcome.status, 'resolved', outcome.sentence);
  assert.deepEqual(
    state.steps.filter((step) => step.startedAt !== undefined),
    [],
  );
  assert.ok((await requestsByCpr(lab, since)) > 0, "the audit log has cpr's reads, so it would show a write");
  assert.deepEqual(await writesByCpr(lab, since), []);
  assert.deepEqual(await retainedPaths(lab), []);
  // The operator's rollouts continue for a while after every member is healthy.
  await requireHealthyEtcd(lab);
  await assertEtcdHealthy(lab);
  await assertCertificatesHaveAddress(lab, NODE);
}

/** With no wait for the Machine, the same situation is refused. */
async function assertRefusedWithoutWaiting(node: string): Promise<void> {
  await using noWait = await openEtcdFixture({ machinePatience: '0s', seenFor: '20s' });
  await noWait.startWorker();
  const { outcome } = await waitForResult(await recoverEtcd(noWait, { node }), 5 * 60_000);
  const { status, reason } = outcome;
  assert.deepEqual([status, reason], ['refused', 'MachineNeverFollowed'], outcome.sentence);
  assert.ok(outcome.handOver, 'the outcome includes a next step');
  assert.deepEqual(await retainedPaths(lab), []);
}

async function replaceMemberManually(): Promise<void> {
  const member = (await members()).find(({ name }) => name === NODE);
  assert.ok(member);
  await lab.etcdctl('master-0', ['member', 'remove', member.id]);
  await until('the operator has added a new member', 5, async () => {
    const now = await members();
    return (now.length === 3 && !now.some(({ id }) => id === member.id)) || JSON.stringify(now);
  });
}

async function members(): Promise<EtcdMember[]> {
  return parseMembers((await memberLines(lab, 'master-0')).join('\n'));
}

async function memberIdsExcept(node: string): Promise<string[]> {
  return (await members()).flatMap(({ id, name }) => (name === node ? [] : [id])).toSorted();
}
