import { fieldsOf } from '../../../approvals/input.ts';
import type { SnapshotRetention } from '../../../run/etcd-policy.ts';

/** Metadata stored next to an encrypted snapshot copy, readable without the key. Contains no secrets. */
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
  /** `sha256` and `bytes` describe the unencrypted snapshot. */
  sha256: string;
  bytes: number;
  /** The etcd revision. */
  revision: number;
  /** `fileSha256` and `fileBytes` describe the encrypted file. */
  fileSha256: string;
  fileBytes: number;
}

/** Shortens a public key for display. A post-quantum key has 1,959 characters; the last six are a checksum. */
export function shownRecipient(recipient: string): string {
  return recipient.length <= 80 ? recipient : `${recipient.slice(0, 24)}…${recipient.slice(-12)}`;
}

/** Undefined unless the text is a valid record, so that files that cpr did not write are never deleted. */
export function copyRecordIn(text: string): CopyRecord | undefined {
  const fields = fieldsIn(text);
  if (!fields) return undefined;
  const { cluster, run, time, node, recipient, sha256, bytes, revision, fileSha256, fileBytes } = fields;
  const texts = [cluster, run, time, node, recipient, sha256, fileSha256];
  const numbers = [bytes, revision, fileBytes];
  const isValid =
    texts.every((one) => typeof one === 'string' && one !== '') &&
    numbers.every((one) => Number.isSafeInteger(one)) &&
    !Number.isNaN(Date.parse(String(time)));
  // Every field was validated above.
  return isValid ? (fields as unknown as CopyRecord) : undefined;
}

function fieldsIn(text: string): Record<string, unknown> | undefined {
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** `etcd_prod-eu-1_20261128T061500Z_<run>.age`. Cluster and run names never contain an underscore. */
export function copyName({ cluster, run, time }: Pick<CopyRecord, 'cluster' | 'run' | 'time'>): string {
  const compact = `${time.replaceAll(/[-:]/g, '').slice(0, 15)}Z`;
  return `etcd_${cluster}_${compact}_${run}.age`;
}

/** A copy is deleted only if its name matches its record. */
export function nameMatchesRecord(name: string, record: CopyRecord): boolean {
  return name === copyName(record);
}

/** Selects the copies of one cluster to delete. Never includes the newest, regardless of age. */
export function copiesToRemove(copies: CopyRecord[], keep: SnapshotRetention, now: string): CopyRecord[] {
  const [, ...older] = copies.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
  if ('copies' in keep) return older.slice(keep.copies - 1);
  return older.filter(({ time }) => Date.parse(now) - Date.parse(time) > keep.forMs);
}
