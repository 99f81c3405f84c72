import type { ActivityOptions } from '@temporalio/workflow';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { StepState } from '../../../domain/run/run.ts';
import type { UndoReport } from '../../../domain/run/step.ts';
import { labelled } from '../../temporal/activities.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { stopped, withdrew } from '../endings.ts';
import { type Ending, enter, type Run, tell } from '../run.ts';
import { isPostponed, postponedAtMost } from './beyond-return.ts';
import { awaitDecisionOnUndo, type Decision } from './blocked.ts';
import { holdUndoWhilePaused } from './hold.ts';
import type { Perform } from './performer.ts';
import { begin, mark, stateOf } from './step-states.ts';

/**
 * Rolls back started steps in reverse order; past the point of no return, only those whose rollback is still valid.
 * Partially completed steps are included, because each rollback checks the current state first.
 */
export async function putBack(run: Run, perform: Perform, plan: Plan): Promise<Ending> {
  const { stop, withdrawn, state } = run;
  const begun = plan.steps.filter((step) => stateOf(run, step.id)?.startedAt !== undefined);
  for (const step of begun.toReversed()) {
    const { step: own, stageFor } = perform(step);
    const { undo, undoAfterReturn } = own;
    if (undo && (undoAfterReturn || !state.pastPointOfNoReturn))
      await undoStep(run, step, (label) => undo(stageFor(label)));
  }
  return withdrawn ? withdrew(state, withdrawn) : stopped(state, stop!);
}

async function undoStep(
  run: Run,
  step: PlanStep,
  undo: (label: ActivityOptions) => Promise<UndoReport>,
): Promise<void> {
  for (let postponed = 0; ;) {
    await holdUndoWhilePaused(run);
    enter(run, 'acting', `Rolling back: ${step.undo ?? step.sentence}`);
    const state = begin(run, step.id);
    try {
      const report = await undo(labelled(`Roll back: ${step.sentence}`));
      mark(state, report.kept ? 'done' : 'undone', report.sentence);
      tell(run, report.sentence);
      return;
    } catch (error) {
      const failure = describeFailure(error);
      mark(state, 'blocked', failure.message);
      if (isPostponed(failure) && ++postponed <= postponedAtMost) continue;
      postponed = 0;
      const decision = await awaitDecisionOnUndo(run, step, failure);
      if (decision?.action === 'skip') return leave(run, step, state, decision);
    }
  }
}

/** The report must state which changes remain and who decided that. */
function leave(run: Run, step: PlanStep, state: StepState, { by, reason }: Decision): void {
  const note = `Rollback skipped by ${by} (${reason}) after it failed with: ${state.note ?? 'no reason given'}`;
  mark(state, 'skipped', note);
  tell(run, `${step.id}: ${note}`);
}
