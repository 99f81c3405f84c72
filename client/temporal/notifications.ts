import { testNotification } from '../../domain/notifications/text.ts';
import { formatDuration } from '../../domain/text.ts';
import type { Delivery, NotificationInput } from '../../workflows/messages.ts';
import type { WaitOptions } from '../gateway.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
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
