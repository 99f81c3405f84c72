import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Touches } from '../../domain/runbooks/etcd-recovery/before-change.ts';
import type { EtcdPlan } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import { ensureFreshObservation, retryPreflight } from '../engine/execute/fresh-observation.ts';
import { holdWhilePaused } from '../engine/execute/hold.ts';
import { postpone, requireApproval } from '../engine/execute/point-of-no-return.ts';
import { observerOf } from '../engine/observe/observe-run.ts';
import { type StepContext, stepFailure } from '../engine/procedure.ts';
import { logEvent, type Run } from '../engine/run.ts';
import { decisionOf, decisions, labelled } from '../temporal/activities.ts';
import { unlessAborted } from '../temporal/background-task.ts';
import { buildDecisionInput, type Memory, observeInStep } from './observe.ts';

interface Recheck {
  plan: EtcdPlan;
  memory: Memory;
  touches: Touches;
}

/**
 * The approval may be hours old, so all preconditions are rechecked through every surviving member immediately before a
 * member is changed. If three consecutive checks fail and the decision now refuses the plan, the plan is withdrawn and
 * rolled back, and the run ends. Otherwise, or if the member may already have been removed, the step blocks with
 * `PreconditionFailed`. An abort postpones the step.
 */
export async function recheckPreconditions(step: StepContext, recheck: Recheck): Promise<void> {
  const { run } = step;
  await ensureFreshObservation({
    verify: () => checkUntilPassed(step, recheck),
    hold: async () => (await holdWhilePaused(run)) === 'released',
    now: () => Date.now(),
  });
  requireApproval(run);
}

/** Returns the start time of the observation that passed, in ms. */
async function checkUntilPassed(step: StepContext, recheck: Recheck): Promise<number> {
  const answer = await retryPreflight(step.run, `Not proceeding with ${recheck.plan.target}`, () =>
    runPreflight(step, recheck),
  );
  const { because, began, observation } = answer;
  return because === undefined ? began : await withdrawOrBlock(step.run, recheck, observation, because);
}

async function runPreflight(
  step: StepContext,
  { plan, memory, touches }: Recheck,
): Promise<{ began: number; observation: EtcdObservation; because?: string }> {
  const { run, label } = step;
  const began = Date.now();
  const seen = await unlessAborted(run, () => observeInStep(step, memory, 'recheck all members'));
  if (!seen) throw postpone('stopped immediately before the action', 'notStarted');
  const observation = seen.value;
  const decision = buildDecisionInput(observerOf(run), observation, memory, run.scripts);
  const answer = await decisions.objectToMemberChange.executeWithOptions(
    labelled(`${label}: run preflight checks`),
    [{ observation, plan, decision, touches }],
  );
  return { began, observation, ...answer };
}

async function withdrawOrBlock(
  run: Run,
  { plan, memory }: Recheck,
  observation: EtcdObservation,
  because: string,
): Promise<never> {
  const input = buildDecisionInput(observerOf(run), observation, memory, run.scripts);
  const verdict = await decisionOf(etcdRecovery, labelled('Re-evaluate the plan'), input);
  if (verdict.kind !== 'refuse' || run.state.pastPointOfNoReturn)
    throw stepFailure(`not changing the etcd member on ${plan.target} now: ${because}`);
  run.withdrawn = { verdict, faultGone: verdict.reason === 'EtcdHealthy' };
  logEvent(run, `Withdrawing the plan and rolling back its changes: ${verdict.because}`);
  throw postpone(because, 'notStarted');
}
