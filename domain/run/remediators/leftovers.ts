import type { PlannedRemediator, Remediator } from '../../cluster/platform-view.ts';
import { remediatorName } from './pausing.ts';

/** A remediator that finished cpr runs left paused. */
export interface LeftoverPause extends Omit<PlannedRemediator, 'pausedBy'> {
  /** The run IDs, in the form used on nodes. */
  runs: string[];
}

/** `open`: IDs of the open runs, which will lift their own pauses. */
export function findLeftoverPauses(
  remediators: readonly Remediator[],
  open: readonly string[],
): LeftoverPause[] {
  return remediators
    .map(({ kind, namespace, name, pausedBy = [] }) => {
      return { kind, namespace, name, runs: pausedBy.filter((run) => !open.includes(run)) };
    })
    .filter(({ runs }) => runs.length > 0);
}

export function describePause({ runs, ...remediator }: LeftoverPause): string {
  return `${remediatorName(remediator)}: paused by run ${runs.join(' and ')}`;
}
