import { pausedBy, type PauseReading } from '../../../domain/approvals/pause.ts';
import { withPeriod } from '../../../domain/text.ts';
import { pauseWorkflowId } from '../../messages.ts';
import { labelled, pauseWatch, readPauseOf } from '../../temporal/activities.ts';
import { unless } from '../../temporal/background-task.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { throttledInterval } from '../../temporal/history-limits.ts';
import { recordedDecision } from '../../temporal/patches.ts';
import { hasApproval } from '../approval/approval.ts';
import { notifyWaitOver, sendNotification } from '../notify.ts';
import { isAborted, logEvent, now, type Run } from '../run.ts';

/**
 * `not`: recoveries were not paused. `released`: they were paused, possibly for hours, so earlier observations are
 * stale. `not-needed`: the wait ended because no action will follow, and recoveries may still be paused.
 */
export type Held = 'not' | 'released' | 'not-needed';

/** Waits while recoveries are paused. Called before each action and immediately before a point of no return. */
export function holdWhilePaused(run: Run): Promise<Held> {
  // After a rejection or an abort, the run must end and release the cluster's lock without waiting for a resume.
  return hold(run, () => isAborted(run) || !hasApproval(run));
}

/** A rollback also changes the cluster, so it always waits until recoveries are resumed. */
export function holdRollbackWhilePaused(run: Run): Promise<Held> {
  return hold(run, () => false);
}

/** How old the last activity's reading may be. The worker reads the pause again before every change. */
const justNowMs = 3000;

function wasJustRead({ notPausedAt }: Run): boolean {
  if (notPausedAt === undefined) return false;
  const isOld = Math.abs(Date.now() - notPausedAt) > justNowMs;
  return !recordedDecision(`old-pause-reading-${notPausedAt}`, isOld);
}

async function hold(run: Run, isNotNeeded: () => boolean): Promise<Held> {
  if (wasJustRead(run)) return 'not';
  delete run.notPausedAt;
  let reading = await readPause(run.state.cluster);
  if (reading.state === 'off') return 'not';
  let shown: Shown | undefined;
  while (reading.state !== 'off' && !isNotNeeded()) {
    shown = show(run, reading, shown);
    reading = (await nextReading(run, reading, isNotNeeded)) ?? reading;
  }
  delete run.state.paused;
  notifyWaitOver(run);
  if (reading.state === 'off') logEvent(run, 'Recoveries were resumed: continuing');
  else logEvent(run, isAborted(run) ? 'Aborted while paused' : 'The plan is no longer approved');
  return reading.state === 'off' ? 'released' : 'not-needed';
}

interface Shown {
  text: string;
  /** When to send the next reminder if nothing changes, in milliseconds since the epoch. */
  remindAt: number;
}

function show(run: Run, reading: Exclude<PauseReading, { state: 'off' }>, before?: Shown): Shown {
  const pause = pausedBy(reading, run.state.paused?.since ?? now());
  const text = `Paused by ${pause.by}: ${withPeriod(pause.reason)} No action starts until recoveries are resumed`;
  run.state.paused = pause;
  if (text !== before?.text) {
    logEvent(run, text);
    // The person who paused already knows. Notify others only if the pause is still active at the next reading.
    return { text, remindAt: Date.now() };
  }
  const isReminderDue = Date.now() >= before.remindAt;
  if (isReminderDue) sendNotification(run, 'paused', true);
  logEvent(run, `Still ${text.charAt(0).toLowerCase()}${text.slice(1)}`);
  return isReminderDue
    ? { text, remindAt: Date.now() + throttledInterval(run.policy.remindEveryMs) }
    : before;
}

export async function readPause(cluster: string): Promise<PauseReading> {
  const workflowId = pauseWorkflowId(cluster);
  try {
    return await readPauseOf(workflowId);
  } catch (error) {
    return { state: 'unknown', because: describeFailure(error).message };
  }
}

/** Returns when the pause state changes or a reminder is due. Returns undefined if waiting is no longer needed. */
async function nextReading(
  run: Run,
  unlike: PauseReading,
  isNotNeeded: () => boolean,
): Promise<PauseReading | undefined> {
  const workflowId = pauseWorkflowId(run.state.cluster);
  const forMs = Math.min(throttledInterval(run.policy.remindEveryMs), 30 * 60_000);
  const watch = () =>
    pauseWatch.awaitBrake.executeWithOptions(labelled('Paused: wait for resume'), [
      { workflowId, unlike, forMs },
    ]);
  try {
    return (await unless(isNotNeeded, watch))?.value;
  } catch (error) {
    return { state: 'unknown', because: describeFailure(error).message };
  }
}
