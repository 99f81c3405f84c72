import { ApplicationFailure, condition } from '@temporalio/workflow';
import type { QuorumGuardStatus } from '../../../activities/runbooks/etcd-recovery/redeploy.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import { postpone } from '../../engine/execute/point-of-no-return.ts';
import { isAborted, logEvent } from '../../engine/run.ts';
import { withOverride } from '../../overrides/override.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { awaitGoal, type GoalRun } from './await-goal.ts';

/** Maximum duration of the override. The operator was measured to create its revision 8 to 12 s after it is set. */
const holdMs = 10 * 60_000;
/** How long to wait for the operator to create a revision unprompted. */
const automaticRevisionMs = 25_000;
const revisionMs = 3 * 60_000;
const maxReadAttempts = 6;

/**
 * Makes the operator create a new revision. Disables the quorum guard only if it is observed to be active, and only
 * until the revision exists; the rollout then proceeds regardless. Any revision created since the last observation
 * before the run's first action is sufficient.
 */
export async function ensureNewRevision(etcdRun: GoalRun, line: string): Promise<ActivityResult> {
  const { run, memory, plan } = etcdRun;
  const quorumGuard = await readQuorumGuard(etcdRun, line);
  const after = (memory.revision ??= quorumGuard.latestAvailableRevision);
  const early =
    (await resultIfSatisfied(etcdRun, quorumGuard, after, line)) ??
    (quorumGuard.gate === 'open' ? await requestWithoutOverride(etcdRun, after, line) : undefined);
  if (early) return early;
  logEvent(
    run,
    `The operator’s quorum guard is active, so it is disabled for one revision: ${quorumGuard.because}`,
  );
  const overridden = await withOverride(run, { target: 'etcd-unsafe-override', holdMs }, () =>
    requestRevision(etcdRun, after, line),
  );
  if (!overridden.done) throw postpone(`stopped while waiting for the revision for ${plan.target}`);
  const sentence = `A revision newer than ${after} was created while the quorum guard was disabled. ${overridden.end.sentence}.`;
  return { changed: true, sentence };
}

async function readQuorumGuard({ run, plan }: GoalRun, line: string): Promise<QuorumGuardStatus> {
  for (let tries = 1; ; tries++) {
    const quorumGuard = await clusterActivities(plan.cluster).observe.readEtcdGate.executeWithOptions(
      labelled(`${line}: check the operator’s quorum guard`),
      [{ cluster: plan.cluster }],
    );
    if (quorumGuard.gate !== 'unknown') return quorumGuard;
    if (isAborted(run) || tries >= maxReadAttempts)
      throw ApplicationFailure.nonRetryable(
        `could not determine whether the operator’s quorum guard is active: ${quorumGuard.because}`,
        'PreconditionFailed',
      );
    await condition(() => isAborted(run), 10_000, { summary: 'Waiting to recheck the quorum guard' });
  }
}

/** Returns a result if the revision already exists or is not needed, and undefined if it must be created. */
async function resultIfSatisfied(
  etcdRun: GoalRun,
  { latestAvailableRevision, gate }: QuorumGuardStatus,
  after: number,
  line: string,
): Promise<ActivityResult | undefined> {
  if (latestAvailableRevision > after) {
    const newer = { goal: 'revision' as const, after, timeoutMs: revisionMs };
    const { proofs } = await awaitGoal(etcdRun, newer, line);
    return {
      changed: false,
      sentence: `The operator has already created the revision: ${proofs.join('; ')}.`,
    };
  }
  if (gate !== 'open' || etcdRun.plan.pins.cause !== 'address-changed') return undefined;
  // If the pod is already correct, another revision would only restart members.
  const arrived = await unlessNotYet(awaitGoal(etcdRun, { goal: 'rolled-out', timeoutMs: 1 }, line));
  return arrived && { changed: false, sentence: `No new revision is needed: ${arrived.proofs.join('; ')}.` };
}

/** Requests a revision while the guard is inactive. Returns undefined if none appeared and the guard is now active. */
async function requestWithoutOverride(
  etcdRun: GoalRun,
  after: number,
  line: string,
): Promise<ActivityResult | undefined> {
  try {
    const { proofs } = await requestRevision(etcdRun, after, line);
    return { changed: true, sentence: `The quorum guard was inactive: ${proofs.join('; ')}.` };
  } catch (error) {
    if (describeFailure(error).type !== 'NotYetHealthy') throw error;
    if ((await readQuorumGuard(etcdRun, line)).gate !== 'shut') throw error;
    return undefined;
  }
}

/** An address change triggers a revision automatically; any other cause needs a forced redeployment. */
async function requestRevision(etcdRun: GoalRun, after: number, line: string): Promise<{ proofs: string[] }> {
  const goal = { goal: 'revision' as const, after };
  if (etcdRun.plan.pins.cause === 'address-changed') {
    const came = await unlessNotYet(awaitGoal(etcdRun, { ...goal, timeoutMs: automaticRevisionMs }, line));
    if (came) return came;
    logEvent(
      etcdRun.run,
      `The operator created no revision within ${automaticRevisionMs / 1_000} s: requesting one`,
    );
  }
  await force(etcdRun, line);
  return await awaitGoal(etcdRun, { ...goal, timeoutMs: revisionMs }, line);
}

/**
 * This is the step's second action. If a pause blocks its first attempt, the step must not be reported as not started,
 * because the first action already ran.
 */
async function force({ plan }: GoalRun, line: string): Promise<void> {
  const { cluster, pins } = plan;
  try {
    await clusterActivities(cluster).change.forceRedeployment.executeWithOptions(
      labelled(`${line}: request a new revision`),
      [{ cluster, pins }],
    );
  } catch (error) {
    const { type, message, notStarted } = describeFailure(error);
    if (!notStarted) throw error;
    throw ApplicationFailure.nonRetryable(message, type);
  }
}

async function unlessNotYet<T>(waiting: Promise<T>): Promise<T | undefined> {
  try {
    return await waiting;
  } catch (error) {
    if (describeFailure(error).type !== 'NotYetHealthy') throw error;
    return undefined;
  }
}
