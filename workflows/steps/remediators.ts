import type { PlannedRemediator } from '../../domain/cluster/platform-view.ts';
import type { Plan, RunParameters } from '../../domain/run/plan.ts';
import type { Action } from '../engine/procedure.ts';

type PausingPlan = Plan<string, RunParameters & { remediators?: PlannedRemediator[] }>;

/** Pauses anything that might reboot or replace a master. Every abort resumes it. */
export function pauseRemediators(plan: PausingPlan): Action {
  return {
    run: (step) => step.activities.pauseRemediators(inputOf(plan)),
    rollback: resumeRemediators(plan).run,
    alwaysRollBack: true,
  };
}

export function resumeRemediators(plan: PausingPlan): Action {
  return { run: (step) => step.activities.resumeRemediators(inputOf(plan)) };
}

function inputOf({ cluster, pins: { runId, remediators = [] } }: PausingPlan) {
  return { cluster, pins: { runId, remediators } };
}
