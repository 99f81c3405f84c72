import { getClient } from '@temporalio/activity';
import {
  type BackupResult,
  backupScheduleId,
  type BackupStatus,
  backupsToRemove,
  defaultBackupPolicy,
  type LatestBackups,
} from '../../domain/backups/backup.ts';
import { type BackupDetails, isTested } from '../../domain/backups/record.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { failure, messageOf } from '../common/failure.ts';
import { redact } from '../common/redact.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { eachCopy, removeCopy } from '../connections/storage/copies.ts';
import { type ObjectStore, StorageError } from '../connections/storage/object-store.ts';
import { backupLocation, openStore } from '../connections/storage/stores.ts';

/** The timeout for reading the backup status. It is short, so that slow storage does not delay a diagnosis. */
const READ_MS = 5000;
/** How far back to look for a tested backup. */
const MAX_RECORDS = 60;

/** Opens the store for the cluster's backups while `work` runs. Throws `StorageUnavailable` or `StorageRefused`. */
export async function withBackupStore<T>(
  { cluster, signal }: Pick<ClusterAccess, 'cluster' | 'signal'>,
  work: (store: ObjectStore) => Promise<T>,
): Promise<T> {
  const location = backupLocation(cluster);
  if (location === undefined)
    throw failure(
      'PreconditionFailed',
      `the worker's inventory has no \`snapshots\` for ${cluster.name}: run \`cpr setup ${cluster.name} --backup-every 6h\`, then restart the worker`,
    );
  using store = await openStore(location, signal);
  try {
    return await work(store);
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    throw failure(error.kind === 'denied' ? 'StorageRefused' : 'StorageUnavailable', error.message);
  }
}

/** A damaged or unreadable backup is neither counted nor deleted: a person should find out what changed it. */
export async function pruneBackups(
  store: ObjectStore,
  { name, backups }: Pick<ClusterConnection, 'name' | 'backups'>,
  runId: string,
): Promise<{ deleted: number }> {
  const { keep } = backups ?? defaultBackupPolicy;
  const listed = await Array.fromAsync(eachCopy(store, name, ['backup']));
  const intact = listed.flatMap((copy) => (copy.fault ? [] : [copy.record]));
  const latest = intact.find(({ run }) => run === runId);
  if (!latest) return { deleted: 0 };
  const expired = backupsToRemove(intact, latest, keep);
  // An interrupted deletion leaves a record without a file. It is reported until the backup would have expired.
  const orphaned = listed
    .flatMap(({ fault, record }) => (fault?.status === 'missing' && record) || [])
    .filter((record) => backupsToRemove([...intact, record], latest, keep).includes(record));
  for (const record of [...expired.toReversed(), ...orphaned]) await removeCopy(store, record);
  return { deleted: expired.length };
}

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
  return { latest, restoreTest, ...ifDefined({ everyMs }), ...outcome };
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
    if (!latest.newest) Object.assign(latest, { newest: time }, backup && shortcomingsOf(backup));
    if (isTested(copy.record)) return { ...latest, tested: time };
    if (!expectsTest) break;
  }
  return latest;
}

function shortcomingsOf({ test, rebuild }: BackupDetails): LatestBackups {
  return {
    ...(test.result === 'untested' && { untestedBecause: test.reason }),
    ...(rebuild?.result === 'impossible' && { noRebuildBecause: rebuild.reason }),
  };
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
