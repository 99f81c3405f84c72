import { allHandlersFinished, type ChildWorkflowHandle, condition, workflowInfo } from '@temporalio/workflow';
import type { NotificationEvent } from '../../domain/notifications/notification.ts';
import { notificationFor } from '../../domain/notifications/text.ts';
import { safe } from '../../domain/pages/markdown.ts';
import { defaultPolicy } from '../../domain/run/policy/policy.ts';
import type { NotificationInput } from '../messages.ts';
import { describeFailure } from '../temporal/failures.ts';
import { throttledInterval } from '../temporal/history-limits.ts';
import { patchedBefore050 } from '../temporal/patches.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { logEvent, now, type Run } from './run.ts';

/** A worker may need this long to start, or to detect a slow service. */
const minValidityMs = 60_000;

/** Notifies the configured notifiers in a separate workflow, without blocking the run. */
export function sendNotification(run: Run, event: NotificationEvent, reminder = false): void {
  const { notify: names = [] } = run.policy;
  if (names.length > 0) send(run, event, reminder, { names });
}

/** Tells the `Incident` workflow that the run is no longer waiting for a person. */
export function notifyWaitOver(run: Run): void {
  if (run.notifications.isWaiting && patchedBefore050('resolve-after-wait'))
    sendNotification(run, 'alerts-resolved');
}

/** A CLI user sees the outcome directly, so a CLI run notifies only if it sent an earlier notification. */
export async function notifyEnd(run: Run): Promise<void> {
  if (run.notifications.isAny || run.request.origin !== 'cli') {
    // If no observation succeeded, the run has no policy, and the notification looks up its own targets.
    if (run.policy === defaultPolicy && patchedBefore050('notify-without-policy'))
      send(run, 'ended', false, {});
    else sendNotification(run, 'ended');
  }
  // Closing before the child starts would drop the notification. After a reset, Temporal may never confirm the start.
  const isAccepted = () => run.notifications.starting === 0;
  if (!isAccepted()) await condition(isAccepted, '30s');
  await condition(allHandlersFinished);
}

export function startNotification(input: NotificationInput): ReturnType<typeof startDetached> {
  const { notice, names = [notice.cluster] } = input;
  return startDetached('Notification', notice.id, input, [
    `Notify ${names.join(', ')}`,
    safe(notice.sentence, 600),
  ]);
}

/** A message about a wait expires when the next reminder is due, so that a stale one is never delivered late. */
function send(
  run: Run,
  event: NotificationEvent,
  reminder: boolean,
  to: Pick<NotificationInput, 'names'>,
): void {
  const { notifications, policy } = run;
  if (event === 'decision-needed') notifications.hasFailed = true;
  const warning = notifications.hasFailed ? undefined : run.request.warning;
  const notice = notificationFor(run.state, {
    event,
    reminder,
    at: now(),
    runId: workflowInfo().runId,
    warning,
    hasFailed: notifications.hasFailed,
  });
  if (notice.run && notifications.hasOwnAlert) notice.run.ownAlert = true;
  notifications.hasOwnAlert = !patchedBefore050('alerts-follow-faults') && notice.needsSomebody;
  notifications.isWaiting = notice.needsSomebody;
  const input: NotificationInput = { notice, ...to };
  if (event !== 'ended' && notice.needsSomebody)
    input.goodForMs = Math.max(throttledInterval(policy.remindEveryMs), minValidityMs);
  notifications.isAny = true;
  notifications.starting += 1;
  void trackDelivery(run, startNotification(input));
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
  if (fault !== undefined) logEvent(run, fault);
}
