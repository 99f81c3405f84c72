import type { RunState, StepState } from './run.ts';

/**
 * Whether this run may have changed anything, including before a Reset. A failed step counts, because it may have
 * failed midway. A step that was postponed before it started has no `startedAt`.
 */
export function mayHaveActed({ actedBefore, steps }: Pick<RunState, 'actedBefore' | 'steps'>): boolean {
  return actedBefore === true || steps.some(leavesTrace);
}

function leavesTrace({ startedAt, state }: StepState): boolean {
  return startedAt !== undefined && state !== 'already-so';
}

export const beforeReset =
  'Any changes it made before then remain in place: see the timeline, or the page of the run that was reset.';

/** Describes the changes that an unsuccessful run made and did not roll back. */
export function whatStands(state: RunState): string {
  if (!mayHaveActed(state)) return 'No changes were made.';
  const said = hereStands(state);
  if (!state.actedBefore)
    return said.length > 0 ? said.join(' ') : 'The run only performed read-only checks.';
  return [
    ...(said.length > 0 ? said : ['The run made no changes after requesting approval again.']),
    beforeReset,
  ].join(' ');
}

function hereStands(state: RunState): string[] {
  const { done, failed, undone } = tracesOf(state);
  const said: string[] = [];
  if (done.length > 0) said.push(`Completed and not rolled back: ${done.join(', ')}.`);
  if (failed.length > 0) said.push(`Possibly incomplete and not rolled back: ${failed.join(', ')}.`);
  if (undone.length === 0) return said;
  const all =
    said.length === 0 ? "The run's changes were rolled back." : `Rolled back: ${undone.join(', ')}.`;
  return [...said, all];
}

/** IDs of the steps that may have changed something. */
export function tracesOf({ steps, plan }: RunState): Record<'done' | 'failed' | 'undone', string[]> {
  const looking = plan?.steps.filter(({ changes }) => changes.length === 0).map(({ id }) => id) ?? [];
  const traces = steps.filter((step) => leavesTrace(step) && !looking.includes(step.id));
  const idsOf = (is: (state: StepState['state']) => boolean) =>
    traces.filter(({ state }) => is(state)).map(({ id }) => id);
  return {
    done: idsOf((state) => state === 'done'),
    failed: idsOf((state) => state !== 'done' && state !== 'undone'),
    undone: idsOf((state) => state === 'undone'),
  };
}
