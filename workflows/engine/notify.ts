import { allHandlersFinished, type ChildWorkflowHandle, condition, workflowInfo } from '@temporalio/workflow';
import type { NotificationEvent } from '../../domain/notifications/notification.ts';
import { notificationFor } from '../../domain/notifications/text.ts';
import { safe } from '../../domain/pages/markdown.ts';
import type { NotificationInput } from '../messages.ts';
import { describeFailure } from '../temporal/failures.ts';
import { throttledInterval } from '../temporal/history-limits.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { logEvent, now, type Run } from './run.ts';

/** A worker may need this long to start, or to detect a slow service. */
const minValidityMs = 60_000;

/**
 * Notifies the configured notifiers in a separate workflow, without blocking the run. Until the run ends, each message
 * expires when the next reminder is due, so that a stale one is never delivered late.
 */
export function sendNotification(run: Run, event: NotificationEvent, reminder = false): void {
  const { notify: names = [], remindEveryMs } = run.policy;
  if (names.length === 0) return;
  const { notifications } = run;
  const notice = notificationFor(run.state, { event, reminder, at: now(), runId: workflowInfo().runId });
  const input: NotificationInput = { notice, names };
  if (event !== 'ended') input.goodForMs = Math.max(throttledInterval(remindEveryMs), minValidityMs);
  else if (notifications.inFlight > 0) input.mayOvertake = true;
  notifications.isAny = true;
  notifications.starting += 1;
  notifications.inFlight += 1;
  void trackDelivery(
    run,
    startDetached('Notification', notice.id, input, [
      `Notify ${names.join(', ')}`,
      safe(notice.sentence, 600),
    ]),
  );
}

/** A CLI user sees the outcome directly, so a CLI run notifies only if it sent an earlier notification. */
export async function notifyEnd(run: Run): Promise<void> {
  if (run.notifications.isAny || run.request.origin !== 'cli') sendNotification(run, 'ended');
  // Closing before the child starts would drop the notification. After a reset, Temporal may never confirm the start.
  const isAccepted = () => run.notifications.starting === 0;
  if (!isAccepted()) await condition(isAccepted, '30s');
  await condition(allHandlersFinished);
}

async function trackDelivery(
  run: Run,
  starting: Promise<ChildWorkflowHandle<() => Promise<unknown>> | undefined>,
) {
  const { notifications } = run;
  const fault = await starting
    .finally(() => (notifications.starting -= 1))
    .then((child) => child?.result())
    .then(
      () => undefined,
      (error: unknown) => describeFailure(error).message,
    );
  notifications.inFlight -= 1;
  if (fault !== undefined) logEvent(run, fault);
}
