import { stat } from 'node:fs/promises';
import { collect, type Collected, isEmpty } from './collect.ts';
import { entriesOf } from './entries.ts';
import type { ReadHooks } from './entry.ts';
import type { UnsupportedFormat } from './formats/format.ts';
import type { Limits } from './limits.ts';
import { trackUsage } from './usage.ts';

export interface Found {
  collected: Collected;
  /** What could not be read, and why. */
  damage: string[];
  /** Bytes read from disk. */
  bytes: number;
  /** The first file that another program has to extract. `path` is empty for the outermost archive. */
  unsupported?: { path: string; error: UnsupportedFormat };
}

/**
 * Collects the outermost must-gather. Inner archives are opened only if there is none around or beside them, because
 * they are then usually a copy of it or an earlier state of the cluster. That takes one pass per level of nesting.
 */
export async function findMustGather(
  path: string,
  { signal, progress }: Pick<ReadHooks, 'signal' | 'progress'>,
  limits: Limits,
): Promise<Found> {
  const outermost = (await stat(path)).isDirectory() ? 0 : 1;
  for (let maxDepth = outermost; ; maxDepth += 1) {
    const usage = trackUsage(path, limits);
    const found: Omit<Found, 'collected'> = { damage: [], bytes: 0 };
    const hooks: ReadHooks = {
      signal: AbortSignal.any([signal, usage.signal]),
      progress: (bytes, of) => progress((found.bytes = bytes), of),
      damaged: (what) => void found.damage.push(what),
      unsupported: (inner, error) => void (found.unsupported ??= { path: inner, error }),
    };
    const collected = await collect(entriesOf(path, { hooks, usage, maxDepth }), hooks.damaged);
    if (!isEmpty(collected) || usage.deepest() < maxDepth) return { ...found, collected };
  }
}
