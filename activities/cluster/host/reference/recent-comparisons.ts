import type { ComparedMaster } from './compare-master.ts';

/** Enough to get from the recheck after an approval to the first step. Comparisons are not redacted, so none stays longer. */
const KEEP_MS = 15_000;

const recent = new Map<string, ComparedMaster>();

export function keepComparison(cluster: string, node: string, compared: ComparedMaster): void {
  const key = `${cluster}/${node}`;
  recent.set(key, compared);
  setTimeout(() => recent.get(key) === compared && recent.delete(key), KEEP_MS).unref();
}

/** Returns a comparison only once, so that a retry reads the master again. */
export function takeComparison(cluster: string, node: string): ComparedMaster | undefined {
  const key = `${cluster}/${node}`;
  const compared = recent.get(key);
  recent.delete(key);
  return compared;
}
