import { randomBytes } from 'node:crypto';
import { describeLeftSnapshot, stagedPath } from '../../../domain/run/choices/restore.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { RealCluster } from '../../../worker/config/inventory.ts';
import type { OpenCopy } from '../../../worker/storage/copies.ts';
import { checkDestination, stageSnapshot, unstageSnapshot } from '../../../worker/storage/stage.ts';
import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { CommandFailure, failure, isFailure } from '../../failure.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { wrap, wrapKeepingCode } from '../../render/text.ts';
import { printRun, requestOf, startRun } from '../../runs/start-run.ts';
import { watchRun } from '../../runs/watch-run.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { restoreChoices, restoreRunbook } from '../recover/restore-options.ts';
import {
  type RecoverOptions,
  requireNoneOpen,
  requireReason,
  supersedeOpenRun,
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

/**
 * Restores a stored copy. The snapshot contains every Secret, so all possible checks run before it leaves
 * this machine.
 */
export async function restoreCopy(
  context: Context,
  cluster: string,
  options: RestoreOptions,
): Promise<ExitCode> {
  requireReason(options);
  const choices = restoreChoices(options);
  await requireKnown(context, cluster, options.node);
  const entry = await requireRealCluster(context, cluster);
  const identities = await readIdentities(options.identity);
  using found = await findCopies(context, cluster, options);
  const copy = await chooseCopy(found, options.run, identities);
  const gateway = await context.connect();
  if (!options.supersede) await requireNoneOpen(gateway, cluster);

  const id = `staged-${randomBytes(6).toString('hex')}`;
  const { node, obstacle } = await chooseMaster(context, entry, copy, id, options.node);
  if (obstacle && options.supersede) throw obstacle;
  printNote(context, wrap(`Using ${copy.record.run}: ${describeCopy(copy.record, context.io.now())}.`));
  const planned = { ...options, node, restore: { ...choices, snapshot: stagedPath(id) }, staged: { id } };
  const refused = await checkCluster(context, cluster, copy, planned);
  // Report the run's refusal first, so that the user does not free disk space for a restore that would be
  // refused.
  if (refused !== undefined) return refused;
  if (obstacle) throw obstacle;
  return stageAndStart(context, entry, copy, identities, planned);
}

type Planned = RestoreOptions & Required<Pick<RecoveryRequest, 'node' | 'restore' | 'staged'>>;

async function makeWay(context: Context, cluster: string, options: RestoreOptions): Promise<void> {
  const gateway = await context.connect();
  await (options.supersede
    ? supersedeOpenRun(context, gateway, cluster, options)
    : requireNoneOpen(gateway, cluster));
}

/**
 * Plans the restore in a dry run, using only the copy's metadata. Returns undefined if planning succeeds.
 * Otherwise, prints the result and returns its exit code.
 */
async function checkCluster(
  context: Context,
  cluster: string,
  { record: { bytes, revision } }: OpenCopy,
  planned: Planned,
): Promise<ExitCode | undefined> {
  await makeWay(context, cluster, planned);
  const gateway = await connectFor(context, cluster);
  const staged = { ...planned.staged, expected: { bytes, revision } };
  const run = await gateway.startRecovery(
    requestOf(context, cluster, { ...planned, staged, dryRun: true }),
    restoreRunbook,
  );
  const next = 'The snapshot was not sent. Run the command again.';
  if (!run.started)
    throw failure('NotStaged', { what: `Another recovery of ${cluster} has just started.`, next });
  printNote(context, 'Checking the cluster in a dry run before sending the snapshot.');
  const last = await watchRun(context, gateway, run, { timeoutMs: planned.timeout }).catch(
    (error: unknown) => {
      const hasStopped = isFailure(error, 'TimedOut') || isFailure(error, 'Cancelled');
      throw hasStopped ? failure(error.code, { ...error.text, next }) : error;
    },
  );
  // Wait for the run to close, because it reports its outcome shortly before it releases the cluster's lock.
  await gateway.result(run);
  if (last.outcome?.status === 'dry-run') return undefined;
  if (last.outcome?.reason === 'NothingToRestore')
    throw failure('NotStaged', {
      what: `The worker cannot reach ${planned.node}, or is older than this command.`,
      next: 'Choose another master with --node, or use the same version of cpr for both.',
    });
  printNote(context, 'Nothing was decrypted or sent.');
  return printRun(context, gateway, run, last, planned);
}

/**
 * Sends the snapshot to the master and starts the run, which removes the snapshot when it ends. If the run
 * does not start, this function removes it.
 */
async function stageAndStart(
  context: Context,
  entry: RealCluster,
  copy: OpenCopy,
  identities: string[],
  planned: Planned,
): Promise<ExitCode> {
  const { node, staged } = planned;
  const { signal } = context.io;
  let hasStarted = false;
  try {
    await whileReading(context, `Sending the snapshot to ${node}`, copy, (onProgress) =>
      stageSnapshot(entry, node, copy, { identities, onProgress, signal }, staged.id),
    ).catch((error: Error) => {
      if (error instanceof CommandFailure) throw error;
      throw failure('NotStaged', {
        what: error.message,
        next: 'Try again, or choose another master with --node.',
      });
    });
    printNote(context, wrap(`The snapshot is in ${stagedPath(staged.id)} on ${node} until the run ends.`));
    await makeWay(context, entry.name, planned);
    return await startRun(context, restoreRunbook, entry.name, {
      ...planned,
      onStarted: () => (hasStarted = true),
    });
  } finally {
    if (!hasStarted)
      await unstageSnapshot(entry, node, staged.id).catch(({ message }: Error) =>
        printNote(context, wrapKeepingCode(describeLeftSnapshot(node, staged.id, message))),
      );
  }
}

/**
 * Chooses the master that receives the snapshot. If none is suitable, `obstacle` is the error that explains
 * why.
 */
async function chooseMaster(
  context: Context,
  entry: RealCluster,
  { path, record }: OpenCopy,
  id: string,
  named?: string,
): Promise<{ node: string; obstacle?: Error }> {
  const nodes = named === undefined ? Object.keys(entry.masters) : [named];
  const checked = await showWaiting(context, `Checking the masters of ${entry.name}`, () =>
    Promise.all(nodes.map((node) => checkDestination(entry, node, record, context.io.signal, id))),
  );
  const unfit = checked.filter((one) => 'unfit' in one);
  const foreign = unfit.find((one) => one.unfit === 'other-cluster');
  if (foreign)
    throw failure('OtherClustersBackup', {
      what: `${path} is a backup of another cluster, or of ${entry.name} before it was reinstalled: ${foreign.reason}.`,
      next: 'Select another backup with --run. To rebuild a lost control plane, see `cpr explain ControlPlaneRebuild`.',
    });
  const chosen = checked.find((one) => 'path' in one);
  if (chosen) return chosen;
  const obstacle = failure('NotStaged', {
    what: `No master can take the snapshot: ${unfit.map(({ reason }) => reason).join('; ')}.`,
    next: "This command logs in to a master from this machine, with the inventory's `ssh` settings. Without that access, use `cpr snapshots decrypt` and `cpr recover --snapshot`. If every master is blank, use `cpr rescue HOST --from`.",
  });
  return { node: nodes[0]!, obstacle };
}
