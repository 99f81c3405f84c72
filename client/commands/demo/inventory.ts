import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Lab } from '../../../lab/lab.ts';

type Entry = Record<string, unknown> & { policy?: object };

/** By default, the etcd runbooks wait up to ten minutes in case the fault clears by itself. */
const withoutWaits = { seenFor: '0s', operatorGrace: '0s', quorumAwayFor: '0s' };

/** Writes an inventory with one cluster, and returns its path. */
export async function writeDemoInventory(directory: string, name: string, entry: Entry): Promise<string> {
  const path = join(directory, 'clusters.yaml');
  const cluster = { ...entry, policy: { ...entry.policy, etcd: withoutWaits } };
  await writeFile(path, stringify({ clusters: { [name]: cluster } }));
  return path;
}

/** Its paths are absolute, so it works in any directory. */
export async function entryOf({ inventory, name }: Lab): Promise<Entry> {
  const { clusters } = parse(await readFile(inventory, 'utf8')) as { clusters: Record<string, Entry> };
  return clusters[name] ?? {};
}
