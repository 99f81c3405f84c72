import { globSync } from 'node:fs';
import { join } from 'node:path';

/** Test files that run together: in one `node --test` command, or one after another on the labs that they declare. */
export interface Suite {
  /** Relative to the checkout, in the order in which they run. */
  files: string[];
}

/** `index` starts at 1. */
export interface Shard {
  index: number;
  total: number;
}

export const root = join(import.meta.dirname, '../..');

/** Throws if a pattern matches nothing, so that a renamed test does not silently drop out of its tier. */
export function suite(...patterns: string[]): Suite {
  const files = patterns.flatMap((pattern) => {
    const matches = globSync(`test/${pattern}.test.ts`, { cwd: root });
    if (matches.length === 0) throw new Error(`No file matches test/${pattern}.test.ts`);
    return matches.toSorted();
  });
  return { files };
}

export function filesOf(suites: readonly Suite[]): string[] {
  return suites.flatMap(({ files }) => files);
}

/** Assigns the files round-robin, because neighboring files take similarly long. */
export function inShard(suites: readonly Suite[], { index, total }: Shard): Suite[] {
  const chosen = new Set(filesOf(suites).filter((_, position) => position % total === index - 1));
  return suites.flatMap((each) => {
    const files = each.files.filter((file) => chosen.has(file));
    return files.length === 0 ? [] : { ...each, files };
  });
}

/** For files that must each start without a lab. */
export function apart({ files }: Suite): Suite[] {
  return files.map((file) => ({ files: [file] }));
}
