import type { RestoreChoices } from '../../../domain/run/restore-choices.ts';
import { recoveries, runbookNamed } from '../../../domain/runbooks/index.ts';
import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { knownNames } from '../../render/known-names.ts';
import { chooseRecovery, DIAGNOSIS_MINUTES } from '../../runs/choose-recovery.ts';
import type { StartOptions } from '../../runs/start-options.ts';
import { startRun } from '../../runs/start-run.ts';
import { showWaiting } from '../../terminal/show-waiting.ts';
import { restoreChoices, restoreRunbook } from './restore-options.ts';
import { supersedeOpenRun } from './supersede.ts';

export interface RecoverOptions extends StartOptions, RestoreChoices {
  runbook?: string;
  supersede?: boolean;
  reason?: string;
  key?: string;
}

export async function startRecovery(
  context: Context,
  cluster: string,
  options: RecoverOptions,
): Promise<ExitCode> {
  await requireRunbook(context, cluster, options.runbook);
  requireReason(options);
  const restore = restoreChoices(options);
  const gateway = await connectFor(context, cluster);
  const named = restore ? restoreRunbook : options.runbook;
  const runbook = named ?? (await chooseRunbook(context, gateway, cluster, options));
  // The inventory lists only masters. The run itself checks whether a worker node exists.
  const errorSuffix = named ? '' : ', and no worker node with that name is known to need recovery';
  if (!runbookNamed(runbook)?.includesWorkers)
    await requireKnown(context, cluster, options.node, errorSuffix);
  if (options.supersede) await supersedeOpenRun(context, gateway, cluster, options);
  else if (restore) await requireNoneOpen(gateway, cluster);
  return startRun(context, runbook, cluster, { ...options, ...(restore && { restore }) });
}

/** The runbook for `cpr recover`: that of the open recovery, if any, or else the one that matches the findings. */
async function chooseRunbook(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { node, supersede }: RecoverOptions,
): Promise<string> {
  const open = supersede ? undefined : await gateway.newestRun(cluster);
  // Joining a custom runbook would present its plan as the repair.
  const joined = open?.status === 'RUNNING' && recoveries.find(({ name }) => name === open.runbook);
  if (joined) return joined.name;
  const options = { timeoutMs: DIAGNOSIS_MINUTES * 60_000, signal: context.io.signal };
  return chooseRecovery(
    showWaiting(context, `Inspecting ${cluster}`, () => gateway.diagnose(cluster, options)),
    node,
  );
}

/** Joining an open run would show a plan that ignores the given restore options. */
export async function requireNoneOpen(gateway: Gateway, cluster: string): Promise<void> {
  const open = await gateway.newestRun(cluster);
  if (open?.status !== 'RUNNING') return;
  throw failure('BadUsage', {
    what: `${open.runbook} is already open on ${cluster} and cannot accept new options.`,
    next: `Add --supersede --reason '…' to make a new plan, or run \`cpr status ${cluster}\` to see the open recovery.`,
  });
}

/** Only the worker knows the custom runbooks. A run of a type that no worker has would hold the cluster's lock. */
async function requireRunbook(context: Context, cluster: string, written: string | undefined): Promise<void> {
  const builtIn = recoveries.map(({ name }) => name);
  if (written === undefined || builtIn.includes(written)) return;
  const gateway = await connectFor(context, cluster);
  const { names, errors } = await gateway.customRunbooks(cluster, {
    timeoutMs: 20_000,
    signal: context.io.signal,
  });
  if (names.includes(written)) return;
  throw failure('BadUsage', {
    what: [`Unknown runbook: ${written}.`, ...errors.map((error) => `On the worker, ${error}.`)].join(' '),
    next: knownNames('runbooks', written, [...new Set([...names, ...builtIn])]),
  });
}

/** Superseding may end another user's recovery, so it requires a reason. */
export function requireReason({ supersede, reason, key }: RecoverOptions): void {
  if (!supersede && (reason !== undefined || key !== undefined))
    throw failure('BadUsage', {
      what: '--reason and --key require --supersede.',
      next: 'Remove these options, or add --supersede.',
    });
  if (supersede && !reason?.trim())
    throw failure('BadUsage', {
      what: '--supersede requires --reason, because it ends an open recovery.',
      next: "Add --reason '…'.",
    });
}
