import type { RestoreChoices } from '../../../domain/etcd-quorum-restore/choices.ts';
import { recoveries, runbookNamed } from '../../../domain/runbooks.ts';
import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { knownNames } from '../../render/known-names.ts';
import type { StartOptions } from '../../runs/start-options.ts';
import { startRun } from '../../runs/start-run.ts';
import { chooseRunbook } from './choose-runbook.ts';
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
  requireRunbook(options.runbook);
  requireReason(options);
  const restore = restoreChoices(options);
  const gateway = await connectFor(context, cluster);
  const named = restore ? restoreRunbook : options.runbook;
  const runbook = named ?? (await chooseRunbook(context, gateway, cluster, options));
  // The inventory names masters alone; whether there is such a worker the run itself finds out.
  const andNot = named ? '' : ', and no worker of that name is known to need a recovery';
  if (!runbookNamed(runbook)?.alsoWorkers) await requireKnown(context, cluster, options.node, andNot);
  if (options.supersede) await supersedeOpenRun(context, gateway, cluster, options);
  else if (restore) await requireNoneOpen(gateway, cluster);
  return startRun(context, runbook, cluster, { ...options, ...(restore && { restore }) });
}

/** Joining it would show a plan that knows nothing of what this person has said. */
async function requireNoneOpen(gateway: Gateway, cluster: string): Promise<void> {
  const open = await gateway.newestRun(cluster);
  if (open?.status !== 'RUNNING') return;
  throw failure('BadUsage', {
    what: `${open.runbook} of ${cluster} is open, and takes no new choices.`,
    next: `Add --supersede --reason '…' to plan anew; \`cpr status ${cluster}\` shows the open one.`,
  });
}

function requireRunbook(written: string | undefined): void {
  const names = recoveries.map(({ name }) => name);
  if (written === undefined || names.includes(written)) return;
  throw failure('BadUsage', {
    what: `There is no runbook ${written}.`,
    next: knownNames('runbooks', written, names),
  });
}

/** It may end somebody else's recovery, and they will ask why. */
function requireReason({ supersede, reason, key }: RecoverOptions): void {
  if (!supersede && (reason !== undefined || key !== undefined))
    throw failure('BadUsage', {
      what: '--reason and --key are only for --supersede.',
      next: 'Leave them out, or add --supersede.',
    });
  if (supersede && !reason?.trim())
    throw failure('BadUsage', {
      what: '--supersede needs --reason: it ends an open recovery.',
      next: "Add --reason '…'.",
    });
}
