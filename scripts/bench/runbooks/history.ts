import type { WorkflowHandle } from '@temporalio/client';
import { optionalTsToMs } from '@temporalio/common/time';

/** The times of one activity in a run's history, in Unix milliseconds. */
export interface ActivityTimes {
  name: string;
  scheduledAt: number;
  /** The start of the last attempt. The history does not record earlier attempts. */
  startedAt: number;
  attempt: number;
  endedAt: number;
}

/** In history order. */
export async function activityTimes(handle: WorkflowHandle): Promise<ActivityTimes[]> {
  const { events } = await handle.fetchHistory();
  const times = new Map<string, ActivityTimes>();
  for (const event of events ?? []) recordEvent(times, event);
  return [...times.values()];
}

type HistoryEvent = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>[number];

function recordEvent(times: Map<string, ActivityTimes>, event: HistoryEvent): void {
  const at = optionalTsToMs(event.eventTime) ?? 0;
  const scheduled = event.activityTaskScheduledEventAttributes;
  if (scheduled) {
    const name = scheduled.activityType?.name ?? '';
    times.set(String(event.eventId), { name, scheduledAt: at, startedAt: 0, attempt: 0, endedAt: 0 });
  }
  const started = event.activityTaskStartedEventAttributes;
  const begun = started && times.get(String(started.scheduledEventId));
  if (begun) Object.assign(begun, { startedAt: at, attempt: started.attempt ?? 1 });
  const ended = event.activityTaskCompletedEventAttributes;
  const done = ended && times.get(String(ended.scheduledEventId));
  if (done) done.endedAt = at;
}

/** When the run accepted the final approval, which is its last accepted update. */
export async function approvedAt(handle: WorkflowHandle): Promise<number> {
  const { events } = await handle.fetchHistory();
  const accepted = (events ?? []).findLast((event) => event.workflowExecutionUpdateAcceptedEventAttributes);
  return optionalTsToMs(accepted?.eventTime) ?? 0;
}

/** Lists the activities in the `ms` after the approval, each with its start and its duration within that time. */
export async function profileOf(handle: WorkflowHandle, ms: number): Promise<string> {
  const from = await approvedAt(handle);
  const until = from + ms;
  return (await activityTimes(handle))
    .filter(({ scheduledAt, endedAt }) => scheduledAt >= from && scheduledAt < until && endedAt > 0)
    .map(({ name, scheduledAt, endedAt }) => {
      const [start, duration] = [scheduledAt - from, Math.min(endedAt, until) - scheduledAt].map(inSeconds);
      return `  at ${start}, for ${duration}: ${name}`;
    })
    .join('\n');
}

function inSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(4)} s`;
}
