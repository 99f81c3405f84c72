import { getClient } from '@temporalio/activity';
import { backupScheduleId, type BackupStatus, type LatestBackups } from '../../domain/backups/backup.ts';
import { isTested } from '../../domain/backups/record.ts';
import { readingOf } from '../cluster/readings.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { eachCopy } from '../connections/storage/copies.ts';
import type { ObjectStore } from '../connections/storage/object-store.ts';
import { messageOf } from '../failure.ts';
import { withBackupStore } from './storage.ts';

/** A diagnosis must not wait for the storage. */
const READ_MS = 5000;
/** How far back to look for a tested backup. */
const MAX_RECORDS = 60;

/** Undefined if the cluster has no storage for backups. Never throws. */
export async function readBackupStatus(access: ClusterAccess): Promise<BackupStatus | undefined> {
  const { name, snapshots, backups } = access.cluster;
  if (!snapshots) return undefined;
  const { everyMs, restoreTest = true } = backups ?? {};
  const timeout = AbortSignal.timeout(READ_MS);
  const listing = withBackupStore({ ...access, signal: AbortSignal.any([access.signal, timeout]) }, (store) =>
    latestIn(store, name, restoreTest),
  ).catch((error: unknown) => {
    throw timeout.aborted ? new Error(`the storage did not respond within ${READ_MS / 1000} s`) : error;
  });
  const [latest, failure] = await Promise.all([
    readingOf(listing, 'the backup storage'),
    // If this cannot be read, the missing backups are still reported.
    everyMs === undefined ? undefined : lastFailure(name).catch(() => undefined),
  ]);
  return { latest, restoreTest, ...(everyMs !== undefined && { everyMs }), ...(failure && { failure }) };
}

async function latestIn(store: ObjectStore, cluster: string, expectsTest: boolean): Promise<LatestBackups> {
  let latest: LatestBackups | undefined;
  let read = 0;
  for await (const { record, isDamaged } of eachCopy(store, cluster, ['backup'])) {
    if (isDamaged) continue;
    const { test } = record.backup ?? {};
    latest ??= { newest: record.time, ...(test?.result === 'untested' && { untestedBecause: test.reason }) };
    if (isTested(record)) return { ...latest, tested: record.time };
    if (!expectsTest || ++read === MAX_RECORDS) break;
  }
  return latest ?? {};
}

async function lastFailure(cluster: string): Promise<BackupStatus['failure']> {
  const client = getClient();
  const query = `WorkflowId STARTS_WITH '${backupScheduleId(cluster)}/' AND ExecutionStatus IN ('Completed', 'Failed', 'TimedOut')`;
  return await client.withDeadline(Date.now() + READ_MS, async () => {
    for await (const { workflowId, runId, status, startTime } of client.workflow.list({
      query,
      pageSize: 1,
    })) {
      if (status.name === 'COMPLETED') return undefined;
      const result = client.workflow.getHandle(workflowId, runId).result();
      const message = await result.then(String, (error: Error) => messageOf(error.cause ?? error));
      return { at: startTime.toISOString(), message, workflowId };
    }
    return undefined;
  });
}
