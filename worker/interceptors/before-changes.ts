import { heartbeating } from '../../activities/common/heartbeat.ts';
import { isBlockedByPause } from './pause-guard.ts';

export interface ChangeGuard {
  /** Throws to prevent a change to this cluster. */
  beforeChange: (cluster: string) => Promise<void>;
  onRead?: (cluster: string) => void;
}

/** Calls the guard before every attempt of an activity. */
export function beforeChanges<Group extends object>(activities: Group, guard: ChangeGuard): Group {
  const guarded = Object.entries(activities).map(
    ([name, activity]: [string, (input: object) => Promise<unknown>]) => {
      const read = (input: { cluster: string }) => {
        guard.onRead?.(input.cluster);
        return activity(input);
      };
      const change = (input: { cluster: string }) =>
        heartbeating(async (signal) => {
          await guard.beforeChange(input.cluster);
          signal.throwIfAborted();
          return await activity(input);
        });
      return [name, isBlockedByPause(name) ? change : read] as const;
    },
  );
  return { ...activities, ...Object.fromEntries(guarded) };
}
