import { type CopyRecord, isSameCluster, isTested } from './record.ts';

/** A copy is deleted once it exceeds either limit. */
export interface Retention {
  copies?: number;
  forMs?: number;
}

/** Otherwise, the first backup after a long outage or a clock jump would delete all the others. */
const KEPT_AT_ANY_AGE = 5;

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
