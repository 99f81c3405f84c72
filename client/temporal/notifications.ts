import type { WorkflowExecutionInfo, WorkflowHandle } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import pLimit from 'p-limit';
import { fieldsOf, textOf } from '../../domain/approvals/input.ts';
import { notificationIdPrefix } from '../../domain/notifications/notification.ts';
import { testNotification } from '../../domain/notifications/text.ts';
import { formatDuration } from '../../domain/text.ts';
import type { Delivery, NotificationInput } from '../../workflows/messages.ts';
import type { Undelivered, WaitOptions } from '../gateway.ts';
import type { Session } from './connection/connect.ts';
import { translated } from './connection/errors.ts';
import { startAndWait, withinDeadline } from './runs/messaging.ts';

/** Each notification takes up to two calls to read. */
const MAX_READ = 30;
const CONCURRENCY = 8;

/** Sends a test notification in the same way as a real one: the worker selects the targets and delivers to them. */
export function testNotifiers(
  session: Session,
  cluster: string,
  { by, ...options }: WaitOptions & { by: string },
): Promise<Delivery[]> {
  const notice = testNotification(cluster, by, new Date().toISOString(), crypto.randomUUID().slice(0, 8));
  const start = {
    workflowId: notice.id,
    args: [{ notice } satisfies NotificationInput],
    workflowExecutionTimeout: options.timeoutMs,
    staticSummary: `Test notification for ${cluster}`,
  };
  return translated({ place: session.place, cluster, doing: `send a test notification for ${cluster}` }, () =>
    startAndWait(session, 'Notification', start, options, {
      what: `Could not confirm delivery of the test notification within ${formatDuration(options.timeoutMs)}.`,
      where: notice.id,
      next: `Check the workflow history in the Web UI to see what is pending. The worker for ${cluster} may be older than this \`cpr\`.`,
    }),
  );
}

/**
 * The latest failure of each target, newest first. It is read from the histories of the notifications, because a
 * workflow stays open for as long as any of its targets is being retried.
 */
export function undelivered(session: Session, cluster?: string): Promise<Undelivered[]> {
  const { client, place } = session;
  const prefix = cluster === undefined ? 'notification/' : notificationIdPrefix(cluster);
  const query = `WorkflowType = 'Notification' AND WorkflowId STARTS_WITH '${prefix.replaceAll("'", "''")}'`;
  const list = async (status: string) => {
    const listed: WorkflowExecutionInfo[] = [];
    const options = { query: `${query} AND ExecutionStatus = '${status}'`, pageSize: MAX_READ };
    for await (const info of client.workflow.list(options)) if (listed.push(info) === MAX_READ) break;
    return listed;
  };
  return translated({ place, cluster: cluster ?? '', doing: 'list the notifications' }, () =>
    withinDeadline(session, async () => {
      // List each status separately. Temporal lists open workflows first, so a slow target's backlog could
      // fill a single list and hide the failed ones.
      const listed = (await Promise.all(['Running', 'Failed'].map(list))).flat();
      const found = await pLimit(CONCURRENCY).map(listed, (info) => failuresIn(session, info));
      const newestFirst = found.flat().toSorted((one, other) => other.at.localeCompare(one.at));
      return [...Map.groupBy(newestFirst, ({ target }) => target).values()].flatMap(
        ([latest]) => latest ?? [],
      );
    }),
  );
}

async function failuresIn({ client }: Session, info: WorkflowExecutionInfo): Promise<Undelivered[]> {
  const handle = client.workflow.getHandle(info.workflowId, info.runId);
  // Described first, so that an activity that fails in between is found in the history.
  const described = info.status.name === 'RUNNING' ? await handle.describe() : undefined;
  // The list lags behind. Only a test completes despite a failure, and its user has seen the result.
  if (described?.status.name === 'COMPLETED') return [];
  const pending = described?.raw.pendingActivities;
  const events = (await handle.fetchHistory()).events ?? [];
  return deliveriesIn(events).flatMap(({ eventId, activityId, cluster, target }) => {
    const final = finalFailureOf(events, eventId);
    const retried = pending?.find((activity) => activity.activityId === activityId);
    const { failure, time } = final ?? {
      failure: retried?.lastFailure,
      time: retried?.lastAttemptCompleteTime,
    };
    if (!failure) return [];
    return {
      at: (time ? new Date(Number(time.seconds) * 1000) : info.startTime).toISOString(),
      sentence: `Could not notify ${target}: ${failure.cause?.message ?? failure.message}`,
      cluster,
      target,
      retrying: final === undefined,
    };
  });
}

type Events = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>;

function deliveriesIn(events: Events) {
  return events.flatMap(({ eventId, activityTaskScheduledEventAttributes: scheduled }) => {
    const [payload] = scheduled?.input?.payloads ?? [];
    if (scheduled?.activityType?.name !== 'notify' || !payload) return [];
    const { name, cluster } = fieldsOf(defaultPayloadConverter.fromPayload(payload)) ?? {};
    const { activityId } = scheduled;
    return { eventId: String(eventId), activityId, cluster: textOf(cluster), target: textOf(name) };
  });
}

function finalFailureOf(events: Events, scheduledEventId: string) {
  for (const event of events) {
    const end = event.activityTaskFailedEventAttributes ?? event.activityTaskTimedOutEventAttributes;
    if (end && String(end.scheduledEventId) === scheduledEventId)
      return { failure: end.failure, time: event.eventTime };
  }
  return undefined;
}
