import { condition } from '@temporalio/workflow';
import type { AwaitEtcdInput } from '../../activities/cluster/etcd/observe/await-etcd.ts';
import type { QuorumGuardStatus } from '../../activities/etcd-recovery/redeploy.ts';
import { anyValue } from '../../domain/approvals/input-pattern.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { FaultKind } from '../../domain/cluster/etcd/assessment/fault.ts';
import type { ActivityResult, RollbackResult } from '../../domain/run/activities.ts';
import type { GoalParameters } from '../../domain/run/etcd/parameters.ts';
import { abortable, postpone } from '../engine/execute/point-of-no-return.ts';
import { type Changes, type StepContext, stepFailure, waitsUpTo } from '../engine/procedure.ts';
import { isAborted } from '../engine/run.ts';
import { labelled } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';
import { overrideActivities } from '../temporal/override-activities.ts';
import { withOverride } from './override.ts';

/** What a step needs in order to wait for etcd and its operator. */
export interface MemberChange {
  cluster: string;
  target: string;
  pins: GoalParameters & { runId: string; cause: FaultKind };
  /** `revision`: the operator's latest revision before the run's first action. */
  memory: { revision?: number };
}

type Goal = Pick<AwaitEtcdInput, 'goal' | 'after' | 'timeoutMs'> & { soakMs?: number };

/** Maximum duration of the override. The operator was measured to create its revision 8 to 12 s after it is set. */
const holdMs = 10 * 60_000;
/** How long to wait for the operator to create a revision unprompted. */
const automaticRevisionMs = 25_000;
const revisionMs = 3 * 60_000;
const maxReadAttempts = 6;

/** Waits for the operator, the kubelet or etcd to reach a goal. Throws `NotYetHealthy` after the goal's timeout. */
export function awaitGoal(
  step: StepContext,
  { cluster, pins: params }: MemberChange,
  goal: Goal,
): Promise<{ proofs: string[] }> {
  return abortable(step.run, () =>
    step.reads.awaitEtcd({ cluster, pins: params, soakMs: 0, ...goal }, waitsUpTo(goal.timeoutMs)),
  );
}

/**
 * Makes the operator create a new revision. Disables the quorum guard only if it is observed to be active, and only
 * until the revision exists; the rollout then proceeds regardless. Any revision created since the last observation
 * before the run's first action is sufficient.
 */
export async function ensureNewRevision(step: StepContext, change: MemberChange): Promise<ActivityResult> {
  const quorumGuard = await readQuorumGuard(step, change);
  const after = (change.memory.revision ??= quorumGuard.latestAvailableRevision);
  const early =
    (await resultIfSatisfied(step, change, quorumGuard, after)) ??
    (quorumGuard.gate === 'open' ? await requestWithoutOverride(step, change, after) : undefined);
  if (early) return early;
  step.log(
    `The operator’s quorum guard is active, so it is disabled for one revision: ${quorumGuard.because}`,
  );
  const terms = { target: 'etcd-unsafe-override', holdMs, recheck: step.recheck } as const;
  const overridden = await withOverride(step.run, terms, () => requestRevision(step, change, after));
  if (!overridden.done) throw postpone(`stopped while waiting for the revision for ${change.target}`);
  const sentence = `A revision newer than ${after} was created while the quorum guard was disabled. ${overridden.end.sentence}.`;
  return { changed: true, sentence };
}

/** The changes that force a revision. Of the plan parameters, `forceRedeployment` uses only the run's ID. */
export function revisionChanges({
  cluster,
  pins: params,
}: {
  cluster: string;
  pins: { runId: string };
}): Changes {
  const lease = {
    target: 'etcd-unsafe-override',
    id: anyValue,
    owner: anyValue,
    deadline: anyValue,
  } as const;
  return {
    setLease: { cluster, lease },
    forceRedeployment: { cluster, pins: (value) => fieldsOf(value)?.['runId'] === params.runId },
  };
}

/** The watchdog reverts the override. This only verifies that, so that the report is accurate. */
export async function verifyQuorumGuardRestored({ run, label }: StepContext): Promise<RollbackResult> {
  const { cluster } = run.request;
  const reading = await overrideActivities(cluster).brief.readLease.executeWithOptions(labelled(label), [
    { cluster, target: 'etcd-unsafe-override' },
  ]);
  if (reading.state === 'free') {
    const sentence =
      'The override was reverted. The operator still rolls out any revision created while it was set.';
    return { changed: false, sentence };
  }
  const seen = reading.state === 'held' ? [reading.back] : reading.evidence;
  throw stepFailure(`the override is not in its original state: ${seen.join('; ')}`, 'LeaseForeign');
}

async function readQuorumGuard(
  { run, reads }: StepContext,
  { cluster }: MemberChange,
): Promise<QuorumGuardStatus> {
  for (let tries = 1; ; tries++) {
    const quorumGuard = await reads.readEtcdGate({ cluster }, { note: 'check the operator’s quorum guard' });
    if (quorumGuard.gate !== 'unknown') return quorumGuard;
    if (isAborted(run) || tries >= maxReadAttempts)
      throw stepFailure(
        `could not determine whether the operator’s quorum guard is active: ${quorumGuard.because}`,
      );
    await condition(() => isAborted(run), 10_000, { summary: 'Waiting to recheck the quorum guard' });
  }
}

/** Returns a result if the revision already exists or is not needed, and undefined if it must be created. */
async function resultIfSatisfied(
  step: StepContext,
  change: MemberChange,
  { latestAvailableRevision, gate }: QuorumGuardStatus,
  after: number,
): Promise<ActivityResult | undefined> {
  if (latestAvailableRevision > after) {
    const { proofs } = await awaitGoal(step, change, { goal: 'revision', after, timeoutMs: revisionMs });
    return {
      changed: false,
      sentence: `The operator has already created the revision: ${proofs.join('; ')}.`,
    };
  }
  if (gate !== 'open' || change.pins.cause !== 'address-changed') return undefined;
  // If the pod is already correct, another revision would only restart members.
  const arrived = await unlessNotYet(awaitGoal(step, change, { goal: 'rolled-out', timeoutMs: 1 }));
  return arrived && { changed: false, sentence: `No new revision is needed: ${arrived.proofs.join('; ')}.` };
}

/** Requests a revision while the guard is inactive. Returns undefined if none appeared and the guard is now active. */
async function requestWithoutOverride(
  step: StepContext,
  change: MemberChange,
  after: number,
): Promise<ActivityResult | undefined> {
  try {
    const { proofs } = await requestRevision(step, change, after);
    return { changed: true, sentence: `The quorum guard was inactive: ${proofs.join('; ')}.` };
  } catch (error) {
    if (describeFailure(error).type !== 'NotYetHealthy') throw error;
    if ((await readQuorumGuard(step, change)).gate !== 'shut') throw error;
    return undefined;
  }
}

/** An address change triggers a revision automatically; any other cause needs a forced redeployment. */
async function requestRevision(
  step: StepContext,
  change: MemberChange,
  after: number,
): Promise<{ proofs: string[] }> {
  const awaitRevision = (timeoutMs: number) =>
    awaitGoal(step, change, { goal: 'revision', after, timeoutMs });
  if (change.pins.cause === 'address-changed') {
    const created = await unlessNotYet(awaitRevision(automaticRevisionMs));
    if (created) return created;
    step.log(`The operator created no revision within ${automaticRevisionMs / 1_000} s: requesting one`);
  }
  await forceRedeployment(step, change);
  return await awaitRevision(revisionMs);
}

/**
 * This is the step's second action. If a pause blocks its first attempt, the step must not be reported as not started,
 * because the first action already ran.
 */
async function forceRedeployment(step: StepContext, { cluster, pins: params }: MemberChange): Promise<void> {
  try {
    // This may follow a wait. The operator's quorum guard, or the recheck for its override, decides whether it is safe.
    const options = { note: 'request a new revision', recheck: undefined };
    await step.activities.forceRedeployment({ cluster, pins: params }, options);
  } catch (error) {
    const { type, message, notStarted } = describeFailure(error);
    throw notStarted ? stepFailure(message, type) : error;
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
