import type { PlannedRemediator } from '../../cluster/platform-view.ts';
import type { RunParameters } from '../plan.ts';
import { describePauseState, kindsOf, remediatorName } from '../remediators.ts';
import type { Step, StepText } from '../step.ts';

interface PausingPlanInput {
  pins: RunParameters & { remediators?: PlannedRemediator[] };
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
  const needed = ({ pins: params }: F) => (params.remediators ?? []).length > 0;
  const pauseRemediators: Step<F, 'pause-remediators'> = {
    id: 'pause-remediators',
    title: ({ pins: params }) => `Pause ${kindsOf(params.remediators)}`,
    when: needed,
    text: (input) => ({
      ...pause(input),
      changes: (input.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: describePauseState(one, input.pins.runId),
        to: paused,
      })),
    }),
  };
  const resumeRemediators: Step<F, 'resume-remediators'> = {
    id: 'resume-remediators',
    title: ({ pins: params }) => `Resume ${kindsOf(params.remediators)}`,
    when: needed,
    text: (input) => ({
      ...resume(input),
      changes: (input.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: paused,
        to: 'active',
      })),
    }),
  };
  return { pauseRemediators, resumeRemediators };
}
