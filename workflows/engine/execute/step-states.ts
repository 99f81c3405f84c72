import type { StepState } from '../../../domain/run/run.ts';
import { now, type Run } from '../run.ts';

export function stateOf(run: Run, stepId: string): StepState | undefined {
  return run.state.steps.find((each) => each.id === stepId);
}

export function markRunning(run: Run, stepId: string): StepState {
  const state = stateOf(run, stepId)!;
  state.state = 'running';
  state.startedAt = now();
  delete state.endedAt;
  delete state.note;
  return state;
}

/** The step did not start this time. Keeps an earlier start time, so that an abort still rolls the step back. */
export function markNotStarted(state: StepState, before: string | undefined, note: string): void {
  state.state = 'pending';
  state.note = note;
  if (before === undefined) delete state.startedAt;
  else state.startedAt = before;
}

export function mark(state: StepState, as: StepState['state'], note: string): void {
  state.state = as;
  state.endedAt = now();
  state.note = note;
}

export function hasStarted({ state }: Run): boolean {
  return state.steps.some(({ startedAt }) => startedAt !== undefined);
}
