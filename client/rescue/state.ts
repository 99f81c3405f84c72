import { hash, randomUUID } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { messageOf } from '../../domain/text.ts';
import { replaceFile } from '../../lib/atomic-file.ts';
import { makeDirectory, stateDirectory } from '../../lib/files.ts';
import { openLocked } from '../../lib/locks.ts';
import type { Discovery } from './discovery/discover.ts';
import { type Machine, sharesAuthority } from './discovery/machine.ts';
import { RescueError } from './error.ts';

/**
 * The state that a rescue saves for a cluster, in addition to Temporal's database. It contains no
 * credentials.
 */
const recordSchema = z.object({
  format: z.literal(1),
  name: z.string(),
  authorities: z.array(z.string()),
  machines: z.array(z.string()),
  masters: z.array(z.object({ name: z.string(), address: z.string() })),
  /**
   * The most recent replacement master, kept until the cluster is healthy. Before it joins, neither the API
   * nor etcd lists it.
   */
  newMaster: z.string().optional(),
  /** The defaults for `cpr setup`. */
  ssh: z.object({ user: z.string(), identity: z.string(), jump: z.string() }).partial(),
  lockId: z.uuid(),
  /** Identifies the key of the database's payloads. Release 0.4.0 had none. */
  keyId: z.string().optional(),
  /** The last run that was started, and its request. A plan's digest is valid only within its run. */
  planned: z.object({ runId: z.string(), request: z.string() }).optional(),
  /** The Temporal run IDs of the recoveries that were approved here. Only they and their watchdogs make changes. */
  approved: z.array(z.string()),
  /** The last approved run has neither ended nor been abandoned. */
  isRepairing: z.boolean(),
  /** A watchdog has work left. */
  isWatching: z.boolean(),
});

export type RescueRecord = z.output<typeof recordSchema>;

/** One cluster's state directory, held exclusively until it is disposed of. */
export interface RescueState extends Disposable {
  directory: string;
  readonly record: Readonly<RescueRecord>;
  update(changes: Partial<RescueRecord>): Promise<void>;
}

const RECORD = 'rescue.json';

export function databaseOf({ directory }: RescueState): string {
  return join(directory, 'temporal.db');
}

export function receiptDirectoryOf({ directory }: RescueState): string {
  return join(directory, 'approvals');
}

function rescueDirectory(env: NodeJS.ProcessEnv): string {
  return join(stateDirectory(env), 'rescue');
}

function undefinedIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

async function readRecord(directory: string): Promise<RescueRecord | undefined> {
  const file = join(directory, RECORD);
  try {
    const text = await readFile(file, 'utf8').catch(undefinedIfMissing);
    return text === undefined ? undefined : recordSchema.parse(JSON.parse(text));
  } catch {
    throw new RescueError(
      'RescueFailed',
      `${file} is unreadable, damaged, or from a newer version of cpr.`,
      'It may belong to an interrupted repair. To give that up, move its directory elsewhere.',
    );
  }
}

export function unusable(error: unknown): never {
  throw new RescueError(
    'RescueFailed',
    `Cannot use the state directory: ${messageOf(error)}.`,
    'Set XDG_STATE_HOME to a writable directory.',
  );
}

/** Leaves out damaged records, and passes their errors to `onDamaged`. */
export async function listRescues(
  env: NodeJS.ProcessEnv,
  onDamaged?: (directory: string, error: Error) => void,
): Promise<{ directory: string; record: RescueRecord }[]> {
  const parent = rescueDirectory(env);
  const entries = await readdir(parent, { withFileTypes: true }).catch(undefinedIfMissing).catch(unusable);
  const rescues = [];
  for (const entry of entries?.filter((one) => one.isDirectory()) ?? []) {
    const directory = join(parent, entry.name);
    const record = await readRecord(directory).catch((error: Error) => onDamaged?.(directory, error));
    if (record) rescues.push({ directory, record });
  }
  return rescues;
}

/**
 * Requires both the machine ID and the CA to match. The CA alone would also match a clone, and the machine ID
 * alone would match a reinstalled cluster.
 */
function belongsTo(record: RescueRecord, machine: Machine): boolean {
  const isCaUnknown = record.authorities.length === 0 || machine.authorities.length === 0;
  return record.machines.includes(machine.id) && (isCaUnknown || sharesAuthority(record, machine));
}

/** Finds the saved state of the cluster that any of these machines belongs to. */
export async function findRescue(
  env: NodeJS.ProcessEnv,
  machines: Machine[],
  onDamaged?: Parameters<typeof listRescues>[1],
) {
  return (await listRescues(env, onDamaged)).find(({ record }) =>
    machines.some((machine) => belongsTo(record, machine)),
  );
}

export async function openState(
  env: NodeJS.ProcessEnv,
  { reached, warnings }: Discovery,
  name: string,
): Promise<RescueState> {
  const machines = reached.map(({ id }) => id).toSorted();
  const authorities = [...new Set(reached.flatMap((machine) => machine.authorities))].toSorted();
  const suffix = hash('sha256', [...machines, ...authorities].join()).slice(0, 8);
  // It is safe to skip other damaged records. If one does belong to this cluster, the lock on the masters
  // still shows its unfinished repair.
  const found = await findRescue(env, reached, (damaged, error) => {
    if (damaged.endsWith(`-${suffix}`)) throw error;
    warnings.push(`${messageOf(error)} It seems to belong to another cluster, and is ignored.`);
  });
  const directory = found?.directory ?? join(rescueDirectory(env), `${name}-${suffix}`);
  await makeDirectory(directory).catch(unusable);
  const lock = await openLocked(join(directory, 'lock'), AbortSignal.timeout(200)).catch((error: Error) => {
    if (error.name !== 'AbortError') unusable(error);
    throw new RescueError(
      'AnotherRecoveryOpen',
      'Another `cpr rescue` of this cluster is running on this machine, and holds its lock.',
      'Continue in that terminal, or stop it there with Ctrl-C.',
    );
  });
  const blank = {
    format: 1,
    name,
    ssh: {},
    lockId: randomUUID(),
    isRepairing: false,
    isWatching: false,
  } as const;
  const record = (await readRecord(directory)) ?? {
    ...blank,
    authorities,
    machines,
    masters: [],
    approved: [],
  };
  Object.assign(record, { authorities, machines: [...new Set([...record.machines, ...machines])] });
  return {
    directory,
    record,
    async update(changes) {
      const text = `${JSON.stringify({ ...record, ...changes }, null, 2)}\n`;
      await replaceFile(join(directory, RECORD), text, { mode: 0o600 }).catch(unusable);
      Object.assign(record, changes);
    },
    [Symbol.dispose]: () => lock.close(),
  };
}
