import { writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { Bucket } from '../../activities/connections/storage/object-store.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { decodeTextFile } from '../../domain/text-file.ts';
import type { RealCluster } from '../../worker/config/inventory.ts';
import { parseDuration } from '../../worker/config/schema/duration.ts';
import type { Location } from '../../worker/storage/copies.ts';
import { createIdentity, identitiesIn, recipientsOf } from '../../worker/storage/identities.ts';
import { reuseAdvice, signInStorage } from './earlier-backups.ts';
import { setupFailed, setupRefused } from './error.ts';
import { readIfExists } from './files/replace-file.ts';
import type { Entry } from './inventory/entry.ts';
import { type Step, writeStep } from './step.ts';

const defaultDirectory = './snapshots';

export interface BackupRequest {
  cluster: string;
  inventory: string;
  signal: AbortSignal;
  /** A duration, as written in the inventory. */
  backupEvery?: string | undefined;
  /** An age public key, a file with a public or private key, or a file to create. */
  backupKey?: string | undefined;
  /** Allows creating a key although the cluster may have backups. */
  newBackupKey?: boolean | undefined;
  bucket?: Bucket | undefined;
}

export interface BackupPlan {
  steps: Step[];
  entry: Pick<Entry, 'snapshots' | 'backups'>;
  /** The interval once the plan is applied. */
  everyMs: number | undefined;
  /** The private key file that setup creates. */
  newKey?: string;
}

type Key = Pick<BackupPlan, 'steps' | 'newKey'> & { recipient: string };

/**
 * Without any backup option, the entry's settings stay as they are. `earlier`: why the cluster may have backups that
 * are not visible from here.
 */
export async function planBackups(
  request: BackupRequest,
  written: RealCluster | undefined,
  earlier?: string,
): Promise<BackupPlan> {
  const { backupEvery: every, backupKey } = request;
  const backups = settingsIn(request);
  const everyMs = every === undefined ? written?.backups?.everyMs : parseDuration(every);
  const needsKey = backups && !written?.snapshots;
  if (backupKey === undefined && !needsKey) return { steps: [], everyMs, entry: { ...backups } };
  const { recipient, ...key } = (await findKey(request)) ?? (await planKey(request, written, earlier));
  const snapshots = { ...(!written?.snapshots && { directory: defaultDirectory }), recipient };
  return { ...key, everyMs, entry: { snapshots, ...backups } };
}

function settingsIn({ backupEvery: every, bucket }: BackupRequest): Pick<Entry, 'backups'> | undefined {
  if (every === undefined && !bucket) return undefined;
  return { backups: { ...ifDefined({ every }), ...(bucket && { s3: bucket }) } };
}

async function findKey({
  cluster,
  backupKey: given = `${cluster}.age-key`,
}: BackupRequest): Promise<Key | undefined> {
  if (/^age1[a-z0-9]+$/.test(given)) return { steps: [], recipient: given };
  if (given.startsWith('AGE-SECRET-KEY-'))
    throw setupFailed('--backup-key is a private key.', 'Pass its file, or the public key (age1…).');
  const file = resolve(given);
  const bytes = await readIfExists(file);
  return bytes && { steps: [], recipient: await recipientIn(bytes, file) };
}

function locationsOf({ inventory, bucket }: BackupRequest, written: RealCluster | undefined): Location[] {
  const { snapshots, backups } = written ?? {};
  const directory = snapshots?.directory ?? resolve(dirname(inventory), defaultDirectory);
  return [directory, bucket ? { ...backups?.s3, ...bucket } : backups?.s3].filter((one) => one !== undefined);
}

async function planKey(
  request: BackupRequest,
  written: RealCluster | undefined,
  earlier?: string,
): Promise<Key> {
  const { cluster, backupKey, newBackupKey, signal } = request;
  const sign = newBackupKey
    ? undefined
    : ((await signInStorage(locationsOf(request, written), cluster, signal)) ?? earlier);
  if (sign !== undefined)
    throw setupRefused(
      `${cluster} may have backups that a new key could not decrypt: ${sign}.`,
      `${reuseAdvice} To create another key, pass --new-backup-key, and keep the old one for the older backups.`,
      backupKey && `${resolve(backupKey)} does not exist`,
    );
  const { text, recipient } = await createIdentity();
  // An additional key gets a unique file name, so that nobody overwrites the first key with it.
  const suffix = newBackupKey ? `-${recipient.slice(-8)}` : '';
  const file = resolve(backupKey ?? `${cluster}${suffix}.age-key`);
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
