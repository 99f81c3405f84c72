import { glob } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { cacheDirectory, exists } from '../../lib/files.ts';
import { type Inventory, loadInventory } from './inventory.ts';
import { InventoryError } from './schema/problems.ts';

export interface InventorySearch {
  /** `--config`. */
  config?: string | undefined;
  env?: NodeJS.ProcessEnv;
  cwd?: string;
  /** Finds the inventories of local labs, which are the last resort. */
  labInventories?: () => Promise<string[]>;
}

/** Throws `InventoryError`. If no inventory is found, the error lists the searched paths. */
export async function findInventory(search: InventorySearch = {}): Promise<Inventory> {
  const file = await findInventoryFile(search);
  return loadInventory(file);
}

/**
 * Search order: `--config`, `CPR_CONFIG`, `./clusters.yaml`, `~/.config/control-plane-recovery/clusters.yaml`, a
 * running lab. An explicitly specified file must exist, because a fallback could target the wrong cluster.
 */
export async function findInventoryFile(search: InventorySearch = {}): Promise<string> {
  const { env = process.env, cwd = process.cwd() } = search;
  if (search.config !== undefined) return requireFile(resolve(cwd, search.config), '--config');
  if (env['CPR_CONFIG']) return requireFile(resolve(cwd, env['CPR_CONFIG']), 'CPR_CONFIG');
  const places = [join(cwd, 'clusters.yaml'), userInventory(env)];
  for (const place of places) if (await exists(place)) return place;
  const labs = chosenAmong((await search.labInventories?.()) ?? [], env);
  if (labs.length > 1) {
    throw new InventoryError(
      `several labs are running; select one with --config or CPR_LAB_NAME: ${labs.join(', ')}`,
    );
  }
  if (labs[0] !== undefined) return labs[0];
  throw new InventoryError(
    `no inventory found: neither ${places.join(' nor ')} exists, and no lab is running. Create one with \`cpr setup\`, point to one with --config or CPR_CONFIG, or start a lab with \`cpr lab up\`.`,
    'NoneFound',
  );
}

/** The file `cpr setup` writes: the one that would be read, even if missing. Never a lab's, which is temporary. */
export async function inventoryFileToWrite(search: Omit<InventorySearch, 'labInventories'>): Promise<string> {
  const { config, env = process.env, cwd = process.cwd() } = search;
  const name = config ?? (env['CPR_CONFIG'] || undefined);
  if (name !== undefined) return resolve(cwd, name);
  const local = join(cwd, 'clusters.yaml');
  return (await exists(local)) ? local : userInventory(env);
}

/** CPR_LAB_NAME selects one of several labs. Each lab's inventory is in a directory named after the lab. */
function chosenAmong(labs: string[], { CPR_LAB_NAME: name }: NodeJS.ProcessEnv): string[] {
  const own = labs.filter((file) => basename(dirname(file)) === name);
  return own.length === 1 ? own : labs;
}

function userInventory(env: NodeJS.ProcessEnv): string {
  const config = env['XDG_CONFIG_HOME'] || join(env['HOME'] || homedir(), '.config');
  return join(config, 'control-plane-recovery', 'clusters.yaml');
}

async function requireFile(file: string, by: string): Promise<string> {
  if (await exists(file)) return file;
  throw new InventoryError(`${file}: there is no such file (set by ${by})`, 'FileMissing');
}

/** Lists the inventories of local labs. `lab down` removes them. */
export async function labInventories(): Promise<string[]> {
  const cache = cacheDirectory();
  const files: string[] = [];
  for await (const file of glob('lab/*/clusters.yaml', { cwd: cache })) files.push(join(cache, file));
  return files.sort();
}
