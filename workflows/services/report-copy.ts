import { condition, log, proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { now, type Run } from '../engine/run.ts';
import { clusterQueue, type ReportCopyInput } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { startDetached } from '../temporal/start-detached.ts';

/**
 * Archives a run's report to files that outlive Temporal's retention. A separate workflow, so that a full disk or an
 * unreachable remote never delays a run.
 */
export async function ReportCopy(input: ReportCopyInput): Promise<{ directory: string; files: string[] }> {
  const { cluster, workflow, run } = fieldsOf(input) ?? {};
  if (typeof cluster !== 'string' || typeof workflow !== 'string' || typeof run !== 'string')
    throw badRequest(
      'Example input: {"cluster":"prod-eu-1","workflow":"recovery/prod-eu-1","run":"01a29444-…"}',
    );
  const { keepReport } = proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    startToCloseTimeout: '10m',
    // After this long, Temporal may have deleted the run.
    scheduleToCloseTimeout: '3d',
    heartbeatTimeout: '5s',
    retry: { initialInterval: '2s', maximumInterval: '10m' },
  });
  return keepReport.executeWithOptions(labelled('Archive the report'), [{ cluster, workflow, run }]);
}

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
