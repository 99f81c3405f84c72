import { glob } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../lib/files.ts';

/** Lists the inventories of local labs. `lab down` removes them. */
export async function labInventories(): Promise<string[]> {
  const cache = cacheDirectory();
  const files: string[] = [];
  for await (const file of glob('lab/*/clusters.yaml', { cwd: cache })) files.push(join(cache, file));
  return files.sort();
}
