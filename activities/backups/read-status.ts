import { getClient } from '@temporalio/activity';
import {
  type BackupResult,
  backupScheduleId,
  type BackupStatus,
  type LatestBackups,
} from '../../domain/backups/backup.ts';
import { isTested } from '../../domain/backups/record.ts';
import { readingOf } from '../cluster/readings.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { eachCopy } from '../connections/storage/copies.ts';
import type { ObjectStore } from '../connections/storage/object-store.ts';
import { messageOf } from '../failure.ts';
import { redact } from '../redact.ts';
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
  const [latest, outcome] = await Promise.all([
    readingOf(listing, 'the backup storage'),
    // If this cannot be read, the missing backups are still reported.
    everyMs === undefined ? undefined : lastOutcome(name).catch(() => undefined),
  ]);
  return { latest, restoreTest, ...(everyMs !== undefined && { everyMs }), ...outcome };
}

async function latestIn(store: ObjectStore, cluster: string, expectsTest: boolean): Promise<LatestBackups> {
  const latest: LatestBackups = {};
  let read = 0;
  for await (const copy of eachCopy(store, cluster, ['backup'])) {
    if (++read > MAX_RECORDS) break;
    if (copy.fault) {
      if (read === 1) latest.unusable = { run: copy.key.run, reason: redact(copy.fault.reason, 600) };
      continue;
    }
    const { time, backup } = copy.record;
    if (!latest.newest && backup?.test.result === 'untested') latest.untestedBecause = backup.test.reason;
    latest.newest ??= time;
    if (isTested(copy.record)) return { ...latest, tested: time };
    if (!expectsTest) break;
  }
  return latest;
}

/** What went wrong in the last backup that was not skipped. */
async function lastOutcome(cluster: string): Promise<Pick<BackupStatus, 'failure' | 'notDeleted'>> {
  const client = getClient();
  const query = `WorkflowId STARTS_WITH '${backupScheduleId(cluster)}/' AND ExecutionStatus IN ('Completed', 'Failed', 'TimedOut')`;
  return await client.withDeadline(Date.now() + READ_MS, async () => {
    for await (const { workflowId, runId, status, startTime } of client.workflow.list({
      query,
      pageSize: 10,
    })) {
      const ended: Promise<BackupResult> = client.workflow.getHandle(workflowId, runId).result();
      if (status.name !== 'COMPLETED') {
        const message = await ended.then(String, (error: Error) => messageOf(error.cause ?? error));
        return { failure: { at: startTime.toISOString(), message, workflowId } };
      }
      const result = await ended;
      if (result.status === 'skipped') continue;
      return result.notDeleted === undefined
        ? {}
        : { notDeleted: { message: result.notDeleted, workflowId } };
    }
    return {};
  });
}
