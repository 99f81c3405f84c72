import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { keyInName } from '../../../domain/backups/record.ts';
import { listOf, messageOf, progressOf } from '../../../domain/text.ts';
import {
  decryptBackupFile,
  decryptFiles,
  type OnProgress,
  type OpenBackup,
  readBackup,
} from '../../../worker/storage/copies.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { oneLine } from '../../render/text.ts';
import { showProgress } from '../../terminal/show-progress.ts';
import { chooseCopy, findCopies, readIdentities } from '../snapshots/find-copies.ts';
import type { RescueOptions } from './options.ts';

export interface RescueBackup extends OpenBackup {
  /** Absent if the file was renamed. */
  cluster: string | undefined;
}

interface Source {
  path: string;
  bytes: number;
  decrypt: (onProgress: OnProgress) => ReturnType<typeof decryptFiles>;
}

/** Decrypts and verifies the whole backup before any machine is contacted. `stack` keeps its storage open. */
export async function openBackup(
  context: Context,
  options: RescueOptions,
  stack: DisposableStack,
): Promise<RescueBackup> {
  const { signal } = context.io;
  const { path, bytes, decrypt } = await findSource(context, options, stack);
  const name = basename(path);
  const doing = 'Verifying the backup';
  const backup = await showProgress(context, doing, (report) =>
    readBackup(
      name,
      decrypt((done) => {
        signal.throwIfAborted();
        report(`${doing}: ${progressOf(done, bytes)}`);
      }),
    ),
  ).catch((error: unknown) => {
    signal.throwIfAborted();
    throw failure('SnapshotUnusable', {
      what: `Cannot rebuild a control plane from ${path}: ${oneLine(messageOf(error))}.`,
      next: 'Check --backup-key, or select another backup with --from or --run. See `cpr explain backups`.',
    });
  });
  return { ...backup, cluster: keyInName(name)?.cluster, decrypt: () => decrypt(() => {}) };
}

async function findSource(context: Context, options: RescueOptions, stack: DisposableStack): Promise<Source> {
  const { from = '', backupKey = '', run } = options;
  const identities = await readIdentities(backupKey, '--backup-key');
  const file = await stat(from).catch(() => undefined);
  if (file?.isFile()) {
    if (run !== undefined)
      throw failure('BadUsage', {
        what: '--run selects a backup in a directory or a bucket, but --from is a file.',
      });
    return {
      path: from,
      bytes: file.size,
      decrypt: (onProgress) => decryptBackupFile(from, identities, onProgress),
    };
  }
  const found = stack.use(
    await findCopies(context, options.name ?? (await onlyCluster(context, options)), options),
  );
  const copy = await chooseCopy(
    { ...found, copies: found.copies.filter(({ key }) => key.kind === 'backup') },
    run,
    identities,
  );
  return {
    path: copy.path,
    bytes: copy.record.fileBytes,
    decrypt: (onProgress) => decryptFiles(copy, identities, onProgress),
  };
}

async function onlyCluster(context: Context, options: RescueOptions): Promise<string> {
  // No cluster has this name, so the result lists those that exist.
  using found = await findCopies(context, 'all clusters', options);
  const [cluster, another] = found.otherClusters;
  if (cluster !== undefined && another === undefined) return cluster;
  throw cluster === undefined
    ? failure('NoSnapshot', {
        what: `No backup was found in ${found.where}.`,
        next: "Check --from. If your credentials list only one cluster's backups, add --name.",
      })
    : failure('BadUsage', {
        what: `${found.where} has backups of ${oneLine(listOf(found.otherClusters))}.`,
        next: 'Select one with --name.',
      });
}
