import { heartbeating } from '../../activities/heartbeat.ts';
import { isBlockedByPause } from './pause-guard.ts';

/** Throws to prevent a change to this cluster. */
export type ChangeGuard = (cluster: string) => Promise<void>;

/** Calls `guard` before every attempt of an activity that may change a cluster. */
export function beforeChanges<Group extends object>(activities: Group, guard: ChangeGuard): Group {
  const guarded = Object.entries(activities)
    .filter(([name]) => isBlockedByPause(name))
    .map(([name, activity]: [string, (input: object) => Promise<unknown>]) => {
      const call = (input: { cluster: string }) =>
        heartbeating(async (signal) => {
          await guard(input.cluster);
          signal.throwIfAborted();
          return await activity(input);
        });
      return [name, call] as const;
    });
  return { ...activities, ...Object.fromEntries(guarded) };
}
