import { notificationIdPrefix } from '../../domain/notifications/notification.ts';
import { testNotification } from '../../domain/notifications/text.ts';
import { formatDuration } from '../../domain/text.ts';
import type { Delivery, NotificationInput } from '../../workflows/messages.ts';
import type { Undelivered, WaitOptions } from '../gateway.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { withinDeadline } from './messaging.ts';
import { startAndWait } from './start-workflow.ts';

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

const MAX_SHOWN = 3;

/** A cluster's notifications with failed deliveries, newest first, within the retention period. */
export function undelivered(session: Session, cluster: string): Promise<Undelivered[]> {
  const { client, place } = session;
  const prefix = notificationIdPrefix(cluster).replaceAll("'", "''");
  const query = `WorkflowType = 'Notification' AND ExecutionStatus = 'Failed' AND WorkflowId STARTS_WITH '${prefix}'`;
  return translated({ place, cluster, doing: `list the notifications for ${cluster}` }, async () => {
    const found: Undelivered[] = [];
    for await (const { workflowId, runId, closeTime, startTime } of client.workflow.list({
      query,
      pageSize: MAX_SHOWN,
    })) {
      const handle = client.workflow.getHandle(workflowId, runId);
      const sentence = await withinDeadline(session, () => handle.result()).then(
        () => '',
        (error: Error) => (error.cause as Error | undefined)?.message ?? error.message,
      );
      found.push({ at: (closeTime ?? startTime).toISOString(), sentence });
      if (found.length === MAX_SHOWN) break;
    }
    return found;
  });
}
