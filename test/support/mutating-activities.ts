import { createDecideActivities } from '../../activities/engine/decide/index.ts';
import { runHistoryActivities } from '../../activities/engine/temporal/activities.ts';
import { isBlockedByPause } from '../../worker/interceptors/pause-guard.ts';

const offCluster = { ...createDecideActivities(), ...runHistoryActivities };

/** A new activity counts as mutating until the worker lists it as safe during a pause. */
export function isMutating(name: string): boolean {
  if (name === 'resumeRemediators' || name === 'restoreLease') return true;
  return isBlockedByPause(name) && !(name in offCluster);
}
