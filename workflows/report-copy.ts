import { proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../activities/contract.ts';
import { fieldsOf } from '../domain/approvals/input.ts';
import { clusterQueue, type ReportCopyInput } from './messages.ts';
import { labelled } from './temporal/activities.ts';
import { badRequest } from './temporal/failures.ts';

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
