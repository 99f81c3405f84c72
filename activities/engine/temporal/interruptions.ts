import { getClient } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import type { ProtoFailure } from '@temporalio/common';
import type { Interruption } from '../../../domain/run/run.ts';
import type { Execution } from '../../../lib/run-history.ts';

type HistoryEvent = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>[number];

/** A busy worker takes a task within this time. */
const DELAY_MS = 10_000;
/** A shorter delay counts if a new worker takes the task. */
const RESTART_MS = 1000;
const MAX_INTERRUPTIONS = 10;

export async function readInterruptions({ workflowId, runId }: Execution): Promise<Interruption[]> {
  const { events } = await getClient().workflow.getHandle(workflowId, runId).fetchHistory();
  return interruptionsIn(events ?? []);
}

/** The periods in which a task waited for a worker. If a worker died during a task, the period includes that attempt. */
export function interruptionsIn(events: readonly HistoryEvent[]): Interruption[] {
  const times = new Map(events.map((event) => [String(event.eventId), timeOf(event)]));
  const workers = new Set<string>();
  const periods: { from: number; to: number }[] = [];
  for (const event of events) {
    const activity = event.activityTaskStartedEventAttributes;
    const { scheduledEventId, identity } = activity ?? event.workflowTaskStartedEventAttributes ?? {};
    const [from, to] = [times.get(String(scheduledEventId)), timeOf(event)];
    if (from === undefined) continue;
    const isNewWorker = workers.size > 0 && !workers.has(identity ?? '');
    workers.add(identity ?? '');
    const { lastFailure } = activity ?? {};
    const isInterrupted = lastFailure
      ? wasLost(lastFailure)
      : to - from > (isNewWorker ? RESTART_MS : DELAY_MS);
    if (isInterrupted) periods.push({ from, to });
  }
  return merged(periods)
    .slice(-MAX_INTERRUPTIONS)
    .map(({ from, to }) => ({ from: iso(from), to: iso(to) }));
}

function wasLost({ timeoutFailureInfo, applicationFailureInfo }: ProtoFailure): boolean {
  return Boolean(timeoutFailureInfo) || applicationFailureInfo?.type === 'WorkerShutdown';
}

function merged(periods: { from: number; to: number }[]) {
  const result: typeof periods = [];
  for (const period of periods.toSorted((one, other) => one.from - other.from)) {
    const last = result.at(-1);
    if (last && period.from <= last.to + RESTART_MS) last.to = Math.max(last.to, period.to);
    else result.push({ ...period });
  }
  return result;
}

function timeOf({ eventTime }: HistoryEvent): number {
  return Number(eventTime?.seconds) * 1000 + Math.floor((eventTime?.nanos ?? 0) / 1e6);
}

function iso(time: number): string {
  return new Date(time).toISOString();
}
