import { proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { Check } from '../../domain/check.ts';
import { type AccessCheckInput, clusterQueue } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { badRequest } from '../temporal/failures.ts';

/** Checks the worker host's access to a cluster on behalf of a remote client. Read-only. */
export async function AccessCheck(input: AccessCheckInput): Promise<Check[]> {
  const { cluster, others } = fieldsOf(input) ?? {};
  if (typeof cluster !== 'string' || cluster === '')
    throw badRequest('Example input: {"cluster":"prod-eu-1"}');
  const { checkAccess } = proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    scheduleToCloseTimeout: '40s',
    heartbeatTimeout: '5s',
    retry: { initialInterval: '1s', maximumAttempts: 3 },
  });
  // For a fleet, a workflow and an activity per cluster would cost far more than the checks.
  const request = { cluster, ...(Array.isArray(others) && { otherClusters: others.map(String) }) };
  return checkAccess.executeWithOptions(labelled(`Check access to ${cluster}`), [request]);
}
