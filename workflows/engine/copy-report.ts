import { condition, log, workflowInfo } from '@temporalio/workflow';
import type { ReportCopyInput } from '../messages.ts';
import { describeFailure } from '../temporal/failures.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { now, type Run } from './run.ts';

/** Starts `ReportCopy` for a run that is about to end. Never throws, because the copy does not affect the outcome. */
export async function copyReport({ policy, state: { cluster } }: Run): Promise<void> {
  if (!policy.keepReports) return;
  const { workflowId: workflow, runId: run } = workflowInfo();
  let isOver = false;
  void startReportCopy({ cluster, workflow, run })
    .catch((error: unknown) =>
      log.warn(`Could not archive the report: ${describeFailure(error).message}`, { cluster }),
    )
    .finally(() => (isOver = true));
  // After a reset, Temporal may never confirm the start, and the run would hold the cluster's lock indefinitely.
  await condition(() => isOver, '30s');
}

export function startReportCopy(input: ReportCopyInput): Promise<unknown> {
  const { cluster, workflow } = input;
  return startDetached('ReportCopy', `report/${cluster}/${now()}`, input, [
    `ReportCopy ${cluster}`,
    `Archives the report of ${workflow} on its worker's host.`,
  ]);
}
