import { titleOf } from '../../../domain/pages/summaries.ts';
import type { RollbackResult } from '../../../domain/run/activities.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { StepState } from '../../../domain/run/run.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { needsNewApproval, renewApproval } from '../approval/renew-approval.ts';
import { stopped, withdrew } from '../endings.ts';
import { type Ending, enterPhase, logEvent, type Run } from '../run.ts';
import { awaitRollbackDecision, type Decision } from './blocked.ts';
import { holdRollbackWhilePaused } from './hold.ts';
import { isPostponed, maxPostponements } from './point-of-no-return.ts';
import type { StepExecutor } from './step-executor.ts';
import { mark, markRunning, stateOf } from './step-states.ts';

/**
 * Rolls back started steps in reverse order; past the point of no return, only those whose rollback is still valid.
 * Partially completed steps are included, because each rollback checks the current state first.
 */
export async function rollBack(run: Run, executor: StepExecutor, plan: Plan): Promise<Ending> {
  const { stop, withdrawn, state } = run;
  const started = plan.steps.filter((step) => stateOf(run, step.id)?.startedAt !== undefined);
  for (const step of started.toReversed()) {
    const { rollback, alwaysRollBack } = executor(step);
    if (rollback && (alwaysRollBack || !state.pastPointOfNoReturn))
      await rollBackStep(run, step, titleOf(plan, step.id), rollback);
  }
  return withdrawn ? withdrew(state, withdrawn) : stopped(state, stop!);
}

async function rollBackStep(
  run: Run,
  step: PlanStep,
  title: string,
  rollback: (label: string) => Promise<RollbackResult>,
): Promise<void> {
  for (let postponed = 0; ;) {
    await holdRollbackWhilePaused(run);
    enterPhase(run, 'acting', `Rolling back: ${title}`);
    const state = markRunning(run, step.id);
    try {
      const report = await rollback(`Roll back: ${title}`);
      mark(state, report.kept ? 'done' : 'undone', report.sentence);
      logEvent(run, report.sentence);
      return;
    } catch (error) {
      const failure = describeFailure(error);
      mark(state, 'blocked', failure.message);
      if (isPostponed(failure) && ++postponed <= maxPostponements) continue;
      postponed = 0;
      if (needsNewApproval(failure) && (await renewApproval(run, failure.message))) continue;
      const decision = await awaitRollbackDecision(run, step, failure);
      if (decision?.action === 'skip') return skipRollback(run, step, state, decision);
    }
  }
}

/** The report must state which changes remain and who decided that. */
function skipRollback(run: Run, step: PlanStep, state: StepState, { by, reason }: Decision): void {
  const note = `Rollback skipped by ${by} (${reason}) after it failed with: ${state.note ?? 'no reason given'}`;
  mark(state, 'skipped', note);
  logEvent(run, `${step.id}: ${note}`);
}
