import { dirname } from 'node:path';
import type { RealCluster } from '../../../worker/config/inventory.ts';
import type { OpenCopy } from '../../../worker/storage/copies.ts';
import { checkDestination, stageSnapshot } from '../../../worker/storage/stage.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { CommandFailure, failure } from '../../failure.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { wrap, wrapKeepingCode } from '../../render/text.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import {
  type RecoverOptions,
  requireNoneOpen,
  requireReason,
  startRecovery,
} from '../recover/start-recovery.ts';
import {
  chooseCopy,
  type CopyOptions,
  findCopies,
  readIdentities,
  requireRealCluster,
  whileReading,
} from './find-copies.ts';
import { describeCopy } from './render.ts';

export interface RestoreOptions extends CopyOptions, RecoverOptions {
  identity: string;
}

/** Checks what it can before the snapshot leaves this machine, because it contains every Secret. */
export async function restoreCopy(
  context: Context,
  cluster: string,
  options: RestoreOptions,
): Promise<ExitCode> {
  requireReason(options);
  await requireKnown(context, cluster, options.node);
  const entry = await requireRealCluster(context, cluster);
  const identities = await readIdentities(options.identity);
  using found = await findCopies(context, cluster, options);
  const copy = await chooseCopy(found, options.run, identities);
  const gateway = await context.connect();
  if (!options.supersede) await requireNoneOpen(gateway, cluster);

  const { node, path, isThere } = await chooseMaster(context, entry, copy, options.node);
  printNote(context, wrap(`Using ${copy.record.run}: ${describeCopy(copy.record, context.io.now())}.`));
  const { signal } = context.io;
  if (!isThere)
    await whileReading(context, `Sending the snapshot to ${node}`, copy, (onProgress) =>
      stageSnapshot(entry, node, copy, { identities, onProgress, signal }),
    ).catch((error: Error) => {
      if (error instanceof CommandFailure) throw error;
      throw failure('NotStaged', {
        what: error.message,
        next: 'Try again, or choose another master with --node.',
      });
    });
  printNote(context, `The snapshot is in ${path} on ${node}.`);
  const code = await startRecovery(context, cluster, { ...options, node, snapshot: path });
  if (code === exitCodes.refused)
    printNote(
      context,
      wrapKeepingCode(
        `The decrypted snapshot stays on ${node}. To plan again with other options, run \`cpr recover ${cluster} --snapshot ${path}\`. To delete it, run \`sudo rm -r ${dirname(path)}\` there.`,
      ),
    );
  return code;
}

async function chooseMaster(
  context: Context,
  entry: RealCluster,
  { path, record }: OpenCopy,
  named?: string,
) {
  const nodes = named === undefined ? Object.keys(entry.masters) : [named];
  const checked = await showWaiting(context, `Checking the masters of ${entry.name}`, () =>
    Promise.all(nodes.map((node) => checkDestination(entry, node, record, context.io.signal))),
  );
  const fit = checked.filter((one) => 'path' in one);
  const unfit = checked.filter((one) => 'unfit' in one);
  const foreign = unfit.find((one) => one.unfit === 'other-cluster');
  if (foreign)
    throw failure('OtherClustersBackup', {
      what: `${path} is a backup of another cluster, or of ${entry.name} before it was reinstalled: ${foreign.reason}.`,
      next: 'Select another backup with --run. If the master was rebuilt, first restore its certificates from the backup: see `cpr explain backups`.',
    });
  const chosen = fit.find(({ isThere }) => isThere) ?? fit[0];
  if (chosen) return chosen;
  throw failure('NotStaged', {
    what: `No master can take the snapshot: ${unfit.map(({ reason }) => reason).join('; ')}.`,
    next: "This command logs in to a master from this machine, with the inventory's `ssh` settings. Without that access, use `cpr snapshots decrypt` and `cpr recover --snapshot`.",
  });
}
