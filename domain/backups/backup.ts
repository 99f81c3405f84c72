import type { Reading } from '../cluster/reading.ts';
import type { CopyRecord } from './record.ts';
import type { Retention } from './retention.ts';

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
  /** Present if the last backup that was stored is missing, damaged or unreadable. */
  unusable?: { run: string; reason: string };
}

/** What a diagnosis reads about backups. */
export interface BackupStatus extends Omit<BackupPolicy, 'keep' | 'extraRecipients'> {
  latest: Reading<LatestBackups>;
  /** Present if backups are scheduled and the last one that was not skipped has failed. */
  failure?: { at: string; message: string; workflowId: string };
  /** Present if that backup was stored instead, but could not delete the expired ones. */
  notDeleted?: { message: string; workflowId: string };
}
