import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { decodeTextFile } from '../domain/text-file.ts';
import type { RealCluster } from '../worker/config/inventory.ts';
import { parseDuration } from '../worker/config/schema/duration.ts';
import { createIdentity, identitiesIn, recipientsOf } from '../worker/storage/identities.ts';
import { setupFailed } from './error.ts';
import { readIfExists } from './files/replace-file.ts';
import type { Entry } from './inventory/entry.ts';
import { type Step, writeStep } from './step.ts';

export interface BackupRequest {
  cluster: string;
  /** A duration, as written in the inventory. */
  backupEvery?: string | undefined;
  /** An age public key, a file with a public or private key, or a file to create. */
  backupKey?: string | undefined;
}

export interface BackupPlan {
  steps: Step[];
  entry: Pick<Entry, 'snapshots' | 'backups'>;
  /** The interval once the plan is applied. */
  everyMs: number | undefined;
  /** The private key file that setup creates. */
  newKey?: string;
}

/** Without either option, the entry's settings stay as they are. */
export async function planBackups(
  { cluster, backupEvery, backupKey }: BackupRequest,
  written: RealCluster | undefined,
): Promise<BackupPlan> {
  const backups = backupEvery === undefined ? {} : { backups: { every: backupEvery } };
  const everyMs = backupEvery === undefined ? written?.backups?.everyMs : parseDuration(backupEvery);
  const needsKey = backupEvery !== undefined && !written?.snapshots;
  if (backupKey === undefined && !needsKey) return { steps: [], everyMs, entry: backups };
  const { recipient, ...key } = await findKey(backupKey ?? `${cluster}.age-key`);
  const snapshots = { ...(!written?.snapshots && { directory: './snapshots' }), recipient };
  return { ...key, everyMs, entry: { snapshots, ...backups } };
}

async function findKey(given: string): Promise<Pick<BackupPlan, 'steps' | 'newKey'> & { recipient: string }> {
  if (/^age1[a-z0-9]+$/.test(given)) return { steps: [], recipient: given };
  if (given.startsWith('AGE-SECRET-KEY-'))
    throw setupFailed('--backup-key is a private key.', 'Pass its file, or the public key (age1…).');
  const file = resolve(given);
  const bytes = await readIfExists(file);
  if (bytes) return { steps: [], recipient: await recipientIn(bytes, file) };
  const { text, recipient } = await createIdentity();
  const create = () =>
    writeFile(file, text, { flag: 'wx', mode: 0o600, flush: true }).catch((error: Error) => {
      throw setupFailed(`Cannot create the key: ${error.message}`, 'Name another file with --backup-key.');
    });
  return {
    steps: [writeStep(file, false, ['a new private key, which decrypts the backups'], create)],
    recipient,
    newKey: file,
  };
}

async function recipientIn(bytes: Buffer, file: string): Promise<string> {
  const [publicKey] = /^age1\w+/m.exec(decodeTextFile(bytes)) ?? [];
  try {
    return publicKey ?? (await recipientsOf(identitiesIn(bytes, file)))[0]!;
  } catch (error) {
    throw setupFailed(
      `--backup-key: ${(error as Error).message}.`,
      'Pass an age key, or the name of a file to create.',
    );
  }
}
