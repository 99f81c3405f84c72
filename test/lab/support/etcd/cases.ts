import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdPlan } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { isEtcdHealthy } from '../../../../lab/faults/shared/etcd-members.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { listMachines, MACHINES } from '../../../../lab/platform/machines.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { type RecoveryResult, stateQuery } from '../../../../workflows/messages.ts';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import { assertHealthyAndClean } from '../checks/end-state.ts';
import { approve, approveRequest, type LabFixture, waitForResult } from '../lab-fixture.ts';
import { assertNothingLeft, preservedState, removeRetained, retainedPaths } from '../leftovers.ts';
import { assertWritesKept, startWriter } from '../writer.ts';
import { assertCertificatesHaveAddress, assertEtcdHealthy } from './health.ts';
import { revisionOf, untilCondition, untilSettled, untilThreeVoters } from './operator.ts';
import { assertRecovered, recoverEtcd, stepTimes, untilEtcdApprovalRequest } from './recoveries.ts';
import { updateEtcdServers } from './servers.ts';

const options = { progress: silentProgress() };
/** Allows for two rollouts across three nodes on a busy machine. */
const ENDS_WITHIN_MS = 25 * 60_000;

export interface EtcdCase {
  fault: string;
  node: string;
  /** Runs between approval and completion. */
  meanwhile?: (recovery: Recovery) => Promise<unknown>;
  /** Runs after the fault is applied and before the recovery starts. */
  beforehand?: () => Promise<unknown>;
  /** Runs after the recovery, and before the whole cluster must be healthy. */
  afterward?: (result: RecoveryResult) => Promise<unknown>;
  /** Starts the recovery in a different way than `cpr recover`. */
  ask?: () => Promise<Recovery>;
  /** The fault is already applied. */
  broken?: true;
  /** The member fails during a rollout, which restarts the others regardless. */
  mayLoseQuorum?: true;
  /** Receives the paths that the run intentionally kept on the masters. */
  kept?: (paths: string[]) => void;
}

/**
 * Applies the fault, recovers with one approval, and asserts the postconditions as soon as the run reports success. It
 * does not wait for them, because users act on the reported outcome.
 */
export async function recoverFrom(
  t: TestContext,
  fixture: LabFixture,
  of: EtcdCase,
): Promise<RecoveryResult> {
  const { lab } = fixture;
  const { node } = of;
  if (!of.broken) await requireHealthyEtcd(lab);
  // Files left by a failed test would show up as a finding in this one.
  await removeRetained(lab);
  const before = await preservedState(lab);
  const writer = await startWriter(lab);
  const recovered = whileEtcdBroken(lab, of, async () => {
    await of.beforehand?.();
    const requestedAt = Date.now();
    const recovery = await (of.ask?.() ?? recoverEtcd(fixture, { node }));
    await untilEtcdApprovalRequest(recovery);
    t.diagnostic(`start to approval request: ${((Date.now() - requestedAt) / 1000).toFixed(1)} s`);
    const approvedAt = await approve(recovery);
    await of.meanwhile?.(recovery);
    const healed = await approveUntilFinished(recovery);
    t.diagnostic(`approval to recovered and verified: ${(Date.now() / 1000 - approvedAt).toFixed(1)} s`);
    t.diagnostic(stepTimes(healed.state));
    assertRecovered(healed);
    await assertEtcdHealthy(lab);
    return healed;
  });
  // The writer runs until it is stopped, so stop it on failure too.
  await recovered.catch(() => writer.finish().catch(() => {}));
  const result = await recovered;
  assertWritesKept(t, await writer.finish(), of);
  await assertCertificatesHaveAddress(lab, node);
  await assertNothingLeft(lab, before, result.report);
  assert.equal(result.state.refusedCount, 0);
  await of.afterward?.(result);
  // After an address change, OpenShift's kube-apiserver operator does this.
  await updateEtcdServers(lab);
  await assertHealthyAndClean(fixture);
  of.kept?.(await retainedPaths(lab));
  await removeRetained(lab);
  return result;
}

/**
 * Without a running Machine, the operator removes no member, so the old member stays listed at an unreachable address.
 */
export async function recoverWhileStillListed(t: TestContext, fixture: LabFixture): Promise<void> {
  const { api } = fixture.lab;
  const setPhase = async (phase: string) => {
    for (const { metadata } of await listMachines(api))
      await api.send('PATCH', `${MACHINES}/${metadata.name}/status`, { status: { phase } });
  };
  await setPhase('Provisioned');
  t.after(() => setPhase('Running'));
  const { state } = await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-1' });
  assert.ok((state.plan as EtcdPlan).pins.target.member, 'the old member was listed');
  assert.equal(state.steps.find(({ id }) => id === 'remove-member')?.state, 'done');
}

/** Permanent member failures without an address change, other than lost data. They are the same on every platform. */
export const sameAddressCases = [
  { title: 'corrupt data', fault: 'etcd-data-corrupt', node: 'master-0' },
  { title: 'a certificate that does not match its key', fault: 'etcd-bad-certificate', node: 'master-1' },
  { title: 'a manually edited manifest', fault: 'etcd-bad-manifest', node: 'master-1' },
] as const;

/** The operator can make a plan outdated. Approve each replacement plan, as a user would. */
async function approveUntilFinished(recovery: Recovery): Promise<RecoveryResult> {
  const approved = new Set(['plan-1']);
  const stop = new AbortController();
  const approving = (async () => {
    while (!stop.signal.aborted) {
      const state = await recovery.query(stateQuery).catch(() => undefined);
      const { gate } = state ?? {};
      if (state?.phase === 'waiting-for-approval' && gate && !approved.has(gate.id)) {
        approved.add(gate.id);
        // If this request has just become outdated, another one follows.
        await approveRequest(recovery, gate).catch(() => {});
      }
      await sleep(1000, undefined, { signal: stop.signal }).catch(() => {});
    }
  })();
  try {
    return await waitForResult(recovery, ENDS_WITHIN_MS);
  } finally {
    stop.abort();
    await approving;
  }
}

/** Reverts the fault if `work` did not repair it, so that a failed test does not affect the next. */
export async function whileEtcdBroken<T>(
  lab: Lab,
  { fault, node }: Pick<EtcdCase, 'fault' | 'node'>,
  work: () => Promise<T>,
): Promise<T> {
  const known = faultNamed(fault);
  const heal = () => known.healByForce(lab, node, options);
  let result: T;
  try {
    await known.break(lab, node, options);
    result = await work();
  } catch (error) {
    // A failed cleanup must not hide why the test failed.
    await heal().catch((cleanup: unknown) => {
      throw new Error(`${fault} could not be reverted: ${String(cleanup)}`, { cause: error });
    });
    throw error;
  }
  if (!(await isEtcdHealthy(lab, node))) await heal();
  return result;
}

/**
 * Waits for the starting state of every case: three voters, an idle operator with current status, and API servers that
 * have the current etcd addresses.
 */
export async function requireHealthyEtcd(lab: Lab): Promise<void> {
  await untilThreeVoters(lab, 'master-0', 5);
  await updateEtcdServers(lab);
  await untilSettled(lab, 2, 15);
  await untilCondition(lab, 'EtcdMembersAvailable', 'True', /^3 members are available$/);
}

/** Longer than the operator takes to create a revision after a change. A new member causes two revisions. */
const STEADY_MS = 25_000;

/**
 * Waits until etcd stays healthy at one revision. The operator briefly appears idle between two revisions, and an
 * address change during the second one is a different fault.
 */
export async function requireSteady(lab: Lab): Promise<void> {
  let before: number | undefined;
  for (;;) {
    await requireHealthyEtcd(lab);
    const revision = await revisionOf(lab);
    if (revision === before) return;
    before = revision;
    await sleep(STEADY_MS);
  }
}
