import { fieldsOf, isText, jsonFields } from '../approvals/input.ts';

/**
 * Metadata stored next to an encrypted copy, readable without the key. Contains no secrets. A copy is either a backup,
 * or the bare snapshot that EtcdRecovery takes.
 */
export interface CopyRecord {
  cluster: string;
  /** The run that made the copy. */
  run: string;
  /** When the copy was started, ISO 8601 in UTC. */
  time: string;
  /** The master on which the snapshot was taken. */
  node: string;
  /** The age public key that encrypts the copy. */
  recipient: string;
  /** Other public keys whose private keys also decrypt it. */
  extraRecipients?: string[];
  /** `sha256` and `bytes` describe the unencrypted snapshot. */
  sha256: string;
  bytes: number;
  /** The etcd revision. */
  revision: number;
  /** `fileSha256` and `fileBytes` describe the encrypted file. */
  fileSha256: string;
  fileBytes: number;
  /** Present if the file is a backup: a tar archive of the snapshot and the control plane's files. */
  backup?: BackupDetails;
}

export interface BackupDetails {
  platform: string;
  /** Changes with every restore, so it does not identify the cluster. */
  etcdClusterId: string;
  /** Identifies the cluster: the SHA-256 of the public key of each CA that etcd trusts. */
  authorities: string[];
  /** `kubernetes` and `openshift` are absent if the API did not respond. */
  versions: { etcd: string; kubernetes?: string; openshift?: string };
  /** The API server's keys for encryption at rest, as `provider:name`. */
  encryptionKeys: string[];
  test: RestoreTest;
  /** Absent in the backups of 0.4.0 and earlier. */
  rebuild?: RebuildCheck;
}

/** Whether ControlPlaneRebuild accepts the backup's files. A restore on the existing masters does not need them. */
export type RebuildCheck = { result: 'possible' } | { result: 'impossible'; reason: string };

/** A backup that fails the test is not stored. `comparedWith`: the master whose live member had the same hash. */
export type RestoreTest =
  | { result: 'passed'; durationMs: number; hash: string; comparedWith: string }
  | { result: 'untested'; reason: string };

/** The reason for an untested backup if the inventory has `restoreTest: false`. */
export const testTurnedOff = 'the restore test is turned off';

export type CopyKind = 'snapshot' | 'backup';

/** What a copy's name is made of. */
export interface CopyKey extends Pick<CopyRecord, 'cluster' | 'run' | 'time'> {
  kind: CopyKind;
}

export function keyOf({ cluster, run, time, backup }: CopyRecord): CopyKey {
  return { cluster, run, time, kind: backup ? 'backup' : 'snapshot' };
}

/** Backups have their own prefix, so that a release that does not know them neither restores nor deletes them. */
export function namePrefix(cluster: string, kind: CopyKind): string {
  return `${kind === 'backup' ? 'backup' : 'etcd'}_${cluster}_`;
}

/** `backup_prod-eu-1_20261128T061500Z_<run>.tar.age`. Cluster and run names never contain an underscore. */
export function copyName({ cluster, run, time, kind }: CopyKey): string {
  const compact = `${time.replaceAll(/[-:]/g, '').slice(0, 15)}Z`;
  return `${namePrefix(cluster, kind)}${compact}_${run}${kind === 'backup' ? '.tar' : ''}.age`;
}

/** The inverse of `copyName`, to the second. Undefined for any other name. */
export function keyInName(name: string): CopyKey | undefined {
  const [, prefix, cluster = '', compact = '', run = ''] =
    /^(backup|etcd)_([^_]+)_(\d{8}T\d{6})Z_([\w.-]+?)(?:\.tar)?\.age$/.exec(name) ?? [];
  const time = compact.replace(/(....)(..)(..)T(..)(..)(..)/, '$1-$2-$3T$4:$5:$6.000Z');
  const key = { cluster, run, time, kind: prefix === 'backup' ? 'backup' : 'snapshot' } as const;
  return !Number.isNaN(Date.parse(time)) && copyName(key) === name ? key : undefined;
}

export function isTested({ backup }: CopyRecord): boolean {
  return backup?.test.result === 'passed';
}

/** One common CA is enough, because etcd trusts both the old and the new CA during a rotation. */
export function isSameCluster(one: readonly string[], other: readonly string[]): boolean {
  return one.some((authority) => other.includes(authority));
}

/** Shortens a public key for display. A post-quantum key has 1,959 characters; the last six are a checksum. */
export function shownRecipient(recipient: string): string {
  return recipient.length <= 80 ? recipient : `${recipient.slice(0, 24)}…${recipient.slice(-12)}`;
}

/** Undefined unless the text is a valid record, so that files that cpr did not write are never deleted. */
export function copyRecordIn(text: string): CopyRecord | undefined {
  const fields = jsonFields(text);
  if (!fields) return undefined;
  const { cluster, run, time, node, recipient, sha256, bytes, revision, fileSha256, fileBytes } = fields;
  const isValid =
    [cluster, run, time, node, recipient, sha256, fileSha256].every(isText) &&
    [bytes, revision, fileBytes].every((one) => Number.isSafeInteger(one)) &&
    !Number.isNaN(Date.parse(String(time))) &&
    isTextList(fields['extraRecipients'] ?? []) &&
    (fields['backup'] === undefined || isBackupDetails(fields['backup']));
  // Every field was validated above.
  return isValid ? (fields as unknown as CopyRecord) : undefined;
}

/** Undefined unless the text is a valid key. */
export function copyKeyIn(text: string): CopyKey | undefined {
  const { cluster, run, time, kind } = jsonFields(text) ?? {};
  const isValid =
    isText(cluster) && isText(run) && isText(time) && (kind === 'backup' || kind === 'snapshot');
  return isValid ? { cluster, run, time, kind } : undefined;
}

function isBackupDetails(value: unknown): boolean {
  const { platform, authorities, versions, encryptionKeys, test } = fieldsOf(value) ?? {};
  const { result, durationMs, reason } = fieldsOf(test) ?? {};
  return (
    [platform, fieldsOf(versions)?.['etcd']].every(isText) &&
    [authorities, encryptionKeys].every(isTextList) &&
    (result === 'passed' ? Number.isSafeInteger(durationMs) : result === 'untested' && isText(reason))
  );
}

function isTextList(value: unknown): boolean {
  return Array.isArray(value) && value.every(isText);
}
