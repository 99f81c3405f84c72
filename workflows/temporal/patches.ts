import { patched, workflowInfo } from '@temporalio/workflow';

let isRecent = false;

/** Called first in a recovery. One marker then stands for all changes up to 0.5.0, which keeps the timeline readable. */
export function markRelease(): void {
  isRecent = patched('0.5.0');
}

/** False for a recovery that 0.4.0 or an older release started, and outside recoveries. */
export function isSince050(): boolean {
  return isRecent;
}

/** `patched()`, for a change that was made before 0.5.0. */
export function patchedBefore050(id: string): boolean {
  return isRecent || patched(id);
}

/**
 * Returns `isTrue`, and records it so that a replay decides the same. Use it for a decision that depends on seconds of
 * workflow time, because a query can make code run with an earlier time than any replay sees (see `timer-clock.ts`).
 * Such code counts as replaying, and gets false.
 */
export function recordedDecision(id: string, isTrue: boolean): boolean {
  return (isTrue || workflowInfo().unsafe.isReplaying) && patched(id);
}
