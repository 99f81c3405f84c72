import type { Remediator, RemediatorPin } from '../../cluster/platform-view.ts';
import { remediatorName } from './pausing.ts';

/** A remediator that finished cpr runs left paused. */
export interface LeftPause extends Omit<RemediatorPin, 'pausedBy'> {
  /** The run IDs, in the form used on nodes. */
  runs: string[];
}

/** `open`: IDs of the open runs, which will lift their own pauses. */
export function leftPauses(remediators: readonly Remediator[], open: readonly string[]): LeftPause[] {
  return remediators
    .map(({ kind, namespace, name, pausedBy = [] }) => {
      return { kind, namespace, name, runs: pausedBy.filter((run) => !open.includes(run)) };
    })
    .filter(({ runs }) => runs.length > 0);
}

export function factOfPause({ runs, ...remediator }: LeftPause): string {
  return `${remediatorName(remediator)}: paused by run ${runs.join(' and ')}`;
}
