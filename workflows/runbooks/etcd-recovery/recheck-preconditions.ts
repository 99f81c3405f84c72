import { ApplicationFailure } from '@temporalio/workflow';
import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import type { Touches } from '../../../domain/runbooks/etcd-recovery/before-change.ts';
import { etcdRecovery } from '../../../domain/runbooks/etcd-recovery/runbook.ts';
import { ensureFreshObservation, retryPreflight } from '../../engine/execute/fresh-observation.ts';
import { holdWhilePaused } from '../../engine/execute/hold.ts';
import { postpone, requireApproval } from '../../engine/execute/point-of-no-return.ts';
import { logEvent } from '../../engine/run.ts';
import { decisionOf, decisions, labelled } from '../../temporal/activities.ts';
import { unlessAborted } from '../../temporal/background-task.ts';
import { buildDecisionInput, type EtcdRun, observeEtcd } from './observe.ts';

/**
 * The approval may be hours old, so all preconditions are rechecked through every surviving member immediately before a
 * member is changed. If three consecutive checks fail and the decision now refuses the plan, the plan is withdrawn and
 * rolled back, and the run ends. Otherwise, or if the member may already have been removed, the step blocks with
 * `PreconditionFailed`. An abort postpones the step.
 */
export async function recheckPreconditions(
  etcdRun: EtcdRun,
  line: string,
  touches: Touches = 'member',
): Promise<void> {
  const { run } = etcdRun;
  await ensureFreshObservation({
    verify: () => checkUntilPassed(etcdRun, line, touches),
    hold: async () => (await holdWhilePaused(run)) === 'released',
    now: () => Date.now(),
  });
  requireApproval(run);
}

/** Returns the start time of the observation that passed, in ms. */
async function checkUntilPassed(etcdRun: EtcdRun, line: string, touches: Touches): Promise<number> {
  const { run, plan } = etcdRun;
  const answer = await retryPreflight(run, `Not proceeding with ${plan.target}`, () =>
    runPreflight(etcdRun, line, touches),
  );
  const { because, began, observation } = answer;
  return because === undefined ? began : await withdrawOrBlock(etcdRun, observation, because);
}

async function runPreflight(
  { run, plan, memory }: EtcdRun,
  line: string,
  touches: Touches,
): Promise<{ began: number; observation: EtcdObservation; because?: string }> {
  const began = Date.now();
  const label = labelled(`${line}: recheck all members`);
  const seen = await unlessAborted(run, () => observeEtcd(run, memory, label));
  if (!seen) throw postpone('stopped immediately before the action', 'notStarted');
  const observation = seen.value;
  const decision = buildDecisionInput(run, observation, memory);
  const answer = await decisions.objectToMemberChange.executeWithOptions(
    labelled(`${line}: run preflight checks`),
    [{ observation, plan, decision, touches }],
  );
  return { began, observation, ...answer };
}

async function withdrawOrBlock(
  { run, plan, memory }: EtcdRun,
  observation: EtcdObservation,
  because: string,
): Promise<never> {
  const input = buildDecisionInput(run, observation, memory);
  const verdict = await decisionOf(etcdRecovery, labelled('Re-evaluate the plan'), input);
  if (verdict.kind !== 'refuse' || run.state.pastPointOfNoReturn)
    throw ApplicationFailure.nonRetryable(
      `not changing the etcd member on ${plan.target} now: ${because}`,
      'PreconditionFailed',
    );
  run.withdrawn = { verdict, faultGone: verdict.reason === 'EtcdHealthy' };
  logEvent(run, `Withdrawing the plan and rolling back its changes: ${verdict.because}`);
  throw postpone(because, 'notStarted');
}
