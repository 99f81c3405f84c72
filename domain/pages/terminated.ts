import { describeRemainingChanges, mayHaveMadeChanges } from '../run/outcome/run-effects.ts';
import type { Outcome, RunState } from '../run/run.ts';
import { withPeriod } from '../text.ts';
import { plain } from './markdown.ts';
import { nextSteps } from './next-steps.ts';

export interface Termination {
  at: string;
  /** The identity that the Temporal client claimed. May be empty, like `reason`. */
  by: string;
  reason: string;
  wasReset: boolean;
}

/** Completes the last state of a run that was terminated in Temporal, and so could not record its own outcome. */
export function asTerminated(last: RunState, termination: Termination): RunState & { outcome: Outcome } {
  if (last.outcome) return { ...last, outcome: last.outcome };
  const { blocked: _, paused: __, ...state } = last;
  const { at, wasReset } = termination;
  const text = describe(termination);
  return {
    ...state,
    phase: 'closed',
    // Nothing is running any longer, and the step may have been interrupted at any point.
    steps: state.steps.map((step) => (step.state === 'running' ? { ...step, state: 'blocked' } : step)),
    timeline: [...state.timeline, { at, text }],
    outcome: {
      status: 'terminated',
      reason: wasReset ? 'Reset' : 'Terminated',
      sentence: `${withPeriod(text)} ${describeRemainingChanges(state)}`,
      evidence: [],
      handOver: wasReset
        ? `The recovery continues in a new run. Run "cpr watch ${state.cluster}" to follow it.`
        : nextStepOf(state),
      votes: state.gate?.votes ?? [],
      endedAt: at,
    },
  };
}

function describe({ by, reason, wasReset }: Termination): string {
  const who = by === '' || wasReset ? '' : ` by ${plain(by, 100)}`;
  const why = reason === '' ? '' : `: ${plain(reason, 300).replace(/\.$/, '')}`;
  return `The run was ${wasReset ? 'reset' : 'terminated'} in Temporal${who}${why}`;
}

function nextStepOf(state: RunState): string {
  const clean = mayHaveMadeChanges(state) ? ` "cpr clean ${state.cluster}" removes the leftovers.` : '';
  return `${nextSteps(state)}${clean}`;
}
