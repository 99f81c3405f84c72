import { allHandlersFinished, type ChildWorkflowHandle, condition, workflowInfo } from '@temporalio/workflow';
import type { Happening } from '../../domain/notices/notice.ts';
import { noticeOf } from '../../domain/notices/words.ts';
import { safe } from '../../domain/pages/markdown.ts';
import type { NotificationInput } from '../messages.ts';
import { describeFailure } from '../temporal/failures.ts';
import { unhurried } from '../temporal/history-room.ts';
import { startBeside } from '../temporal/start-beside.ts';
import { now, type Run, tell } from './run.ts';

/** A worker may need this long to start, or to detect a slow service. */
const goodForAtLeastMs = 60_000;

/**
 * Notifies the configured notifiers in a separate workflow, without blocking the run. Until the run ends, each message
 * expires when the next reminder is due, so that a stale one is never delivered late.
 */
export function announce(run: Run, event: Happening, reminder = false): void {
  const { notify: names = [], remindEveryMs } = run.policy;
  if (names.length === 0) return;
  const { announcements } = run;
  const notice = noticeOf(run.state, { event, reminder, at: now(), runId: workflowInfo().runId });
  const input: NotificationInput = { notice, names };
  if (event !== 'ended') input.goodForMs = Math.max(unhurried(remindEveryMs), goodForAtLeastMs);
  else if (announcements.underWay > 0) input.mayOvertake = true;
  announcements.isAny = true;
  announcements.starting += 1;
  announcements.underWay += 1;
  void follow(
    run,
    startBeside('Notification', notice.id, input, [`Notify ${names.join(', ')}`, safe(notice.sentence, 600)]),
  );
}

/** A CLI user sees the outcome directly, so a CLI run notifies only if it sent an earlier notification. */
export async function announceEnd(run: Run): Promise<void> {
  if (run.announcements.isAny || run.request.origin !== 'cli') announce(run, 'ended');
  // Closing before the child starts would drop the notification. After a reset, Temporal may never confirm the start.
  const isAccepted = () => run.announcements.starting === 0;
  if (!isAccepted()) await condition(isAccepted, '30s');
  await condition(allHandlersFinished);
}

async function follow(run: Run, starting: Promise<ChildWorkflowHandle<() => Promise<unknown>> | undefined>) {
  const { announcements } = run;
  const fault = await starting
    .finally(() => (announcements.starting -= 1))
    .then((child) => child?.result())
    .then(
      () => undefined,
      (error: unknown) => describeFailure(error).message,
    );
  announcements.underWay -= 1;
  if (fault !== undefined) tell(run, fault);
}
