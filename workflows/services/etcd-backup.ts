import {
  ActivityCancellationType,
  ApplicationFailure,
  CancellationScope,
  isCancellation,
  proxyActivities,
  workflowInfo,
} from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { BackupResult, StoredBackup } from '../../domain/backups/backup.ts';
import { clusterQueue, type EtcdBackupInput, pauseWorkflowId } from '../messages.ts';
import { labelled, nonRetryableErrorTypes } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';

/**
 * Takes an etcd backup, tests it by restoring it, stores it encrypted, and applies the retention limits. It changes
 * nothing in the cluster, so it needs no approval and does not hold the cluster's lock. It is skipped during a pause or a
 * recovery.
 */
export async function EtcdBackup(input: EtcdBackupInput): Promise<BackupResult> {
  const { cluster } = fieldsOf(input) ?? {};
  if (typeof cluster !== 'string' || cluster === '')
    throw badRequest('Example input: {"cluster":"prod-eu-1"}');
  const { takeBackup, pruneBackups, discardBackup } = proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    scheduleToStartTimeout: '10m',
    startToCloseTimeout: '4h',
    heartbeatTimeout: '15s',
    cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
    retry: { initialInterval: '5s', backoffCoefficient: 3, maximumAttempts: 3, nonRetryableErrorTypes },
  });
  // A reset run has a new ID, and takes a new backup.
  const run = { cluster, runId: `eb-${workflowInfo().runId.replaceAll('-', '').slice(-12)}` };

  let backup: StoredBackup;
  try {
    const request = { ...run, brake: pauseWorkflowId(cluster) };
    backup = await takeBackup.executeWithOptions(labelled('Take, test and store the backup'), [request]);
  } catch (error) {
    const { type, message, notStarted } = describeFailure(error);
    const once = {
      ...labelled('Remove the unfinished backup'),
      scheduleToCloseTimeout: '2m',
      retry: { maximumAttempts: 1 },
    } as const;
    // The next backup removes whatever this misses.
    if (!notStarted)
      await CancellationScope.nonCancellable(() =>
        discardBackup.executeWithOptions(once, [run]).catch(() => {}),
      );
    if (type === 'BrakeOn' || type === 'BackupYielded') return { status: 'skipped', reason: message };
    throw isCancellation(error) ? error : ApplicationFailure.nonRetryable(message, type);
  }
  try {
    const { deleted } = await pruneBackups.executeWithOptions(labelled('Delete expired backups'), [run]);
    return { status: 'stored', ...backup, deleted };
  } catch (error) {
    // The bucket may forbid deletions on purpose.
    return { status: 'stored', ...backup, deleted: 0, notDeleted: describeFailure(error).message };
  }
}
