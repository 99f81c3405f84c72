import type { RemediatorActivities } from '../../../activities/platform/remediators.ts';
import type { PlannedRemediator } from '../../cluster/platform-view.ts';
import type { RunParameters } from '../plan.ts';
import { describePauseState, remediatorName } from '../remediators.ts';
import type { Step, StepText } from '../step.ts';

interface PausingPlanInput {
  pins: RunParameters & { remediators?: PlannedRemediator[] };
}

export interface PausingContext {
  plan: { cluster: string; pins: PausingPlanInput['pins'] };
  activities: RemediatorActivities;
}

/** Runbook-specific plan text, which becomes part of approved plans. */
interface PausingText<F extends PausingPlanInput> {
  /** The state after pausing: `paused by this run`. */
  paused: string;
  pause: (input: F) => Omit<StepText, 'changes'>;
  resume: (input: F) => Omit<StepText, 'changes'>;
}

/** Two steps that wrap a runbook's own: they pause and later resume anything that might reboot or replace a master. */
export function pausingSteps<F extends PausingPlanInput>({ paused, pause, resume }: PausingText<F>) {
  const needed = ({ pins }: F) => (pins.remediators ?? []).length > 0;
  const pauseInput = ({ plan: { cluster, pins } }: PausingContext) => ({
    cluster,
    pins: { runId: pins.runId, remediators: pins.remediators ?? [] },
  });
  const resumeAll = (context: PausingContext) => context.activities.resumeRemediators(pauseInput(context));
  const pauseRemediators: Step<F, PausingContext> = {
    id: 'pause-remediators',
    title: 'Pause health checks',
    when: needed,
    text: (input) => ({
      ...pause(input),
      changes: (input.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: describePauseState(one, input.pins.runId),
        to: paused,
      })),
    }),
    run: (context) => context.activities.pauseRemediators(pauseInput(context)),
    rollback: resumeAll,
    alwaysRollBack: true,
  };
  const resumeRemediators: Step<F, PausingContext> = {
    id: 'resume-remediators',
    title: 'Resume health checks',
    when: needed,
    text: (input) => ({
      ...resume(input),
      changes: (input.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: paused,
        to: 'active',
      })),
    }),
    run: resumeAll,
  };
  return { pauseRemediators, resumeRemediators };
}
