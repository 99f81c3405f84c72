import type { Reading } from '../cluster/reading.ts';
import { type CopyRecord, isSameCluster, isTested } from './record.ts';

/** The inventory's `backups`, without the storage. */
export interface BackupPolicy {
  /** Absent if backups are taken only on demand. */
  everyMs?: number;
  keep: Retention;
  restoreTest: boolean;
  /** Public keys in addition to `snapshots.recipient`, such as an escrow key. */
  extraRecipients?: string[];
}

export const defaultBackupPolicy = { keep: { copies: 28 }, restoreTest: true } satisfies BackupPolicy;

/**
 * This many of the newest copies never expire by age. Otherwise, the first backup after a long outage or a clock jump
 * would delete all the others.
 */
const KEPT_AT_ANY_AGE = 5;

/** The ID of the Temporal schedule. The workflow ID of every backup starts with it and a slash. */
export function backupScheduleId(cluster: string): string {
  return `backup/${cluster}`;
}

export interface StoredBackup {
  /** A file on the worker's host, or an `s3://` URL. */
  path: string;
  record: CopyRecord;
}

/** The result of `EtcdBackup`. A backup that fails also fails its workflow. */
export type BackupResult =
  | ({ status: 'stored'; deleted: number; notDeleted?: string } & StoredBackup)
  | { status: 'skipped'; reason: string };

/** When the newest intact backup and the newest tested one were taken. */
export interface LatestBackups {
  newest?: string;
  tested?: string;
  /** Why the newest backup is untested. */
  untestedBecause?: string;
  /** Why no control plane can be rebuilt from the newest backup. */
  noRebuildBecause?: string;
  /** Present if the last backup that was stored is missing, damaged or unreadable. */
  unusable?: { run: string; reason: string };
}

/** What a diagnosis reads about backups. */
export interface BackupStatus extends Omit<BackupPolicy, 'keep' | 'extraRecipients'> {
  latest: Reading<LatestBackups>;
  /** Present if backups are scheduled and the last one that was not skipped has failed. */
  failure?: { at: string; message: string; workflowId: string };
  /** Present if the last scheduled backup was stored, but the expired backups could not be deleted. */
  notDeleted?: { message: string; workflowId: string };
}

/** A copy is deleted once it exceeds either limit. */
export interface Retention {
  copies?: number;
  forMs?: number;
}

/** Selects the intact copies of one cluster to delete. Never includes the newest, or the newest tested backup. */
export function copiesToRemove(copies: CopyRecord[], keep: Retention, now: string): CopyRecord[] {
  const { copies: count = Infinity, forMs = Infinity } = keep;
  const sorted = copies.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
  const kept = new Set([sorted[0], sorted.find(isTested)]);
  const isExpired = ({ time }: CopyRecord, index: number) =>
    index >= count || (index >= KEPT_AT_ANY_AGE && Date.parse(now) - Date.parse(time) > forMs);
  return sorted.filter((copy, index) => !kept.has(copy) && isExpired(copy, index));
}

/**
 * Like `copiesToRemove`, after `latest` was stored. Backups with other CAs belong to another cluster of the same name,
 * or to this one before it was reinstalled, so they are neither counted nor deleted.
 */
export function backupsToRemove(stored: CopyRecord[], latest: CopyRecord, keep: Retention): CopyRecord[] {
  const own = stored.filter(({ backup }) =>
    isSameCluster(backup?.authorities ?? [], latest.backup?.authorities ?? []),
  );
  // A backup from the future, made with a wrong clock, must not displace the others.
  const past = own.filter(({ time }) => Date.parse(time) <= Date.parse(latest.time));
  return copiesToRemove(past, keep, latest.time);
}
