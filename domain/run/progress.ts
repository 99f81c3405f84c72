import { effectiveResponses } from '../approvals/approval.ts';
import type { RunState, StepState } from './run.ts';
import type { Proceed } from './verdict.ts';

/** The keys of a recovery's memo, which Temporal returns without a worker. */
export const progressMemo = { text: 'Status', data: 'progress' } as const;

export interface ProgressMemo {
  at: string;
  progress: StoredProgress;
}

/** A run's state without its large parts. The plan is in the history, under its digest. */
export interface StoredProgress extends Omit<
  RunState,
  'plan' | 'verdict' | 'timeline' | 'refused' | 'refusedCount' | 'drifts' | 'steps'
> {
  steps: Omit<StepState, 'sentence'>[];
}

export function progressOf(state: RunState): StoredProgress {
  const { plan: _plan, verdict: _verdict, timeline: _timeline, drifts: _drifts, ...rest } = state;
  const { refused: _refused, refusedCount: _count, finalCheck: _check, gate, steps, ...small } = rest;
  return {
    ...small,
    ...(gate && { gate: { ...gate, votes: effectiveResponses(gate) } }),
    steps: steps.map(({ sentence: _sentence, note: _note, ...step }) => step),
  };
}

export function stateFromProgress(
  progress: StoredProgress,
  proposal: Proceed | undefined,
  storedAt: string,
): RunState {
  const sentenceOf = (id: string) => proposal?.plan.steps.find((step) => step.id === id)?.sentence ?? id;
  return {
    ...progress,
    ...(proposal && { plan: proposal.plan, verdict: proposal }),
    steps: progress.steps.map((step) => ({ ...step, sentence: sentenceOf(step.id) })),
    refused: [],
    refusedCount: 0,
    timeline: [],
    storedAt,
  };
}
