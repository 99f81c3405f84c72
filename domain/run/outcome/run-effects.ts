import type { RunState, StepState } from '../run.ts';

/**
 * Whether this run may have changed anything, including before a Reset. A failed step counts, because it may have
 * failed midway. A step that was postponed before it started has no `startedAt`.
 */
export function mayHaveMadeChanges({ actedBefore, steps }: Pick<RunState, 'actedBefore' | 'steps'>): boolean {
  return actedBefore === true || steps.some(stepMayHaveChanges);
}

function stepMayHaveChanges({ startedAt, state }: StepState): boolean {
  return startedAt !== undefined && state !== 'already-so';
}

export const changesBeforeReset =
  'Any changes it made before then remain in place: see the timeline, or the page of the run that was reset.';

/** Describes the changes that an unsuccessful run made and did not roll back. */
export function describeRemainingChanges(state: RunState): string {
  if (!mayHaveMadeChanges(state)) return 'No changes were made.';
  const sentences = describeStepEffects(state);
  if (!state.actedBefore)
    return sentences.length > 0 ? sentences.join(' ') : 'The run only performed read-only checks.';
  return [
    ...(sentences.length > 0 ? sentences : ['The run made no changes after requesting approval again.']),
    changesBeforeReset,
  ].join(' ');
}

function describeStepEffects(state: RunState): string[] {
  const { done, failed, undone } = stepEffectsOf(state);
  const sentences: string[] = [];
  if (done.length > 0) sentences.push(`Completed and not rolled back: ${done.join(', ')}.`);
  if (failed.length > 0) sentences.push(`Possibly incomplete and not rolled back: ${failed.join(', ')}.`);
  if (undone.length === 0) return sentences;
  const all =
    sentences.length === 0 ? "The run's changes were rolled back." : `Rolled back: ${undone.join(', ')}.`;
  return [...sentences, all];
}

/** IDs of the steps that may have changed something. */
export function stepEffectsOf(run: RunState): Record<'done' | 'failed' | 'undone', string[]> {
  const readOnly = readOnlyStepIds(run);
  const effects: ReturnType<typeof stepEffectsOf> = { done: [], failed: [], undone: [] };
  for (const { id, state } of run.steps.filter(stepMayHaveChanges)) {
    if (!readOnly.includes(id)) effects[state === 'done' || state === 'undone' ? state : 'failed'].push(id);
  }
  return effects;
}

export function readOnlyStepIds({ plan }: RunState): string[] {
  return plan?.steps.filter(({ changes }) => changes.length === 0).map(({ id }) => id) ?? [];
}
