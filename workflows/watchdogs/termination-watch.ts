import { CancellationScope, condition, continueAsNew, workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { RunNotification } from '../../domain/notifications/notification.ts';
import { startNotification } from '../engine/notify.ts';
import type { TerminationWatchInput } from '../messages.ts';
import { startReportCopy } from '../services/report-copy.ts';
import { incidents, labelled } from '../temporal/activities.ts';
import { badRequest } from '../temporal/failures.ts';
import { shortHistoryLength } from '../temporal/history-limits.ts';

/**
 * Sends the notification and archives the report for a terminated recovery, which can no longer run any code itself.
 * This workflow is a child of the recovery, so Temporal requests its cancellation when the recovery closes. A reset
 * breaks that link, so the workflow also checks periodically.
 */
export async function TerminationWatch(input: TerminationWatchInput): Promise<string> {
  const { cluster, firstRun, names } = fieldsOf(input) ?? {};
  if (typeof cluster !== 'string' || typeof firstRun !== 'string' || !Array.isArray(names))
    throw badRequest('This workflow is started only by recoveries');
  let isWoken = false;
  CancellationScope.current().cancelRequested.catch(() => (isWoken = true));
  return await CancellationScope.nonCancellable(async () => {
    for (;;) {
      await condition(() => isWoken, '2m', { summary: 'Waiting for the recovery to close' });
      isWoken = false;
      const label = { ...labelled('Read how the recovery ended'), startToCloseTimeout: '30s' } as const;
      const end = await incidents.readRunEnd.executeWithOptions(label, [{ cluster, firstRun }]);
      if (end.status === 'terminated') await announce(input, end.notice);
      if (end.status !== 'open') return end.status;
      if (workflowInfo().historyLength > shortHistoryLength && !isWoken) await continueAsNew(input);
    }
  });
}

async function announce({ cluster, names, keepReport }: TerminationWatchInput, notice: RunNotification) {
  const { run } = notice;
  if (names.length > 0) await startNotification({ notice, names });
  if (keepReport && run) await startReportCopy({ cluster, workflow: run.workflowId, run: run.runId });
}
