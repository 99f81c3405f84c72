import type { DifferenceChoices } from '../../../domain/run/choices/difference.ts';
import type { RestoreChoices } from '../../../domain/run/choices/restore.ts';
import type { AbortRequest, RunState } from '../../../domain/run/run.ts';
import { parseParameters } from '../../../domain/run/scripted/parameters.ts';
import { recoveries, runbookNamed } from '../../../domain/runbooks/index.ts';
import { sleepUnlessAborted } from '../../../lib/wait.ts';
import { buildStatement, SHORT_EXPIRY_MS } from '../../approvals/statement.ts';
import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { connectFor, requireKnown } from '../../inventory/require-known.ts';
import { formatTime } from '../../render/time.ts';
import { chooseRecovery, type ChosenRecovery } from '../../runs/choose-recovery.ts';
import { DIAGNOSIS_MINUTES } from '../../runs/diagnosis-time.ts';
import { requireParameters, requireRunbook } from '../../runs/require-runbook.ts';
import type { StartOptions } from '../../runs/start-options.ts';
import { startRun } from '../../runs/start-run.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { choicesOf } from './difference-options.ts';
import { type ParameterOptions, parameterTexts } from './parameter-options.ts';
import { replacementOf, type ReplaceOptions } from './replace-options.ts';

export interface RecoverOptions extends StartOptions, RestoreChoices, DifferenceChoices, ParameterOptions {
  supersede?: boolean;
  reason?: string;
  key?: string;
}

const CLOSE_TIMEOUT_MS = 10_000;

export async function startRecovery(
  context: Context,
  cluster: string,
  options: RecoverOptions & ReplaceOptions,
): Promise<ExitCode> {
  const parameters = await parametersOf(context, cluster, options);
  requireReason(options);
  const chosen = replacementOf(options) ?? choicesOf(options);
  const gateway = await connectFor(context, cluster);
  const named = chosen ?? (options.runbook && { runbook: options.runbook });
  const { runbook, ...found } = named || (await chooseRunbook(context, gateway, cluster, options));
  const { replace: replaced, ...common } = options;
  // The inventory lists only masters. The run itself checks whether a worker node exists.
  const errorSuffix = named ? '' : ', and no worker node with that name is known to need recovery';
  if (runbookNamed(runbook)?.scope !== 'node')
    await requireKnown(context, cluster, replaced ?? options.node, errorSuffix);
  if (options.supersede) await supersedeOpenRun(context, gateway, cluster, options);
  else if (chosen) await requireNoneOpen(gateway, cluster);
  return startRun(context, runbook, cluster, { ...common, ...found, ...(parameters && { parameters }) });
}

/** The runbook for `cpr recover`: that of the open recovery, if any, or else the one that matches the findings. */
async function chooseRunbook(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { node, supersede }: RecoverOptions,
): Promise<ChosenRecovery> {
  const open = supersede ? undefined : await gateway.newestRun(cluster);
  // Join only a built-in recovery. The plan of a custom runbook would be mistaken for the repair.
  const joined = open?.status === 'RUNNING' && recoveries.find(({ name }) => name === open.runbook);
  if (joined) return { runbook: joined.name };
  const options = { timeoutMs: DIAGNOSIS_MINUTES * 60_000, signal: context.io.signal, findingsOnly: true };
  return chooseRecovery(
    showWaiting(context, `Inspecting ${cluster}`, () => gateway.diagnose(cluster, options)),
    node,
  );
}

/** Refuses if a run is open, because joining it would show a plan that ignores the given options. */
export async function requireNoneOpen(gateway: Gateway, cluster: string): Promise<void> {
  const open = await gateway.newestRun(cluster);
  if (open?.status !== 'RUNNING') return;
  throw failure('BadUsage', {
    what: `${open.runbook} is already open on ${cluster} and cannot accept new options.`,
    next: `Add --supersede --reason '…' to make a new plan, or run \`cpr status ${cluster}\` to see the open recovery.`,
  });
}

/** Checks `--runbook`, and returns the values of its parameters. */
async function parametersOf(context: Context, cluster: string, options: ParameterOptions) {
  const texts = parameterTexts(options);
  const { runbook } = options;
  if (runbook === undefined) return undefined;
  const declared = await requireRunbook(
    () => connectFor(context, cluster),
    cluster,
    runbook,
    context.io.signal,
  );
  return requireParameters(runbook, declared, parseParameters(declared, texts));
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

/**
 * Ends the open recovery, if any, and waits for it to close. The recovery must be waiting for approval: one that has
 * made changes must finish or roll back.
 */
export async function supersedeOpenRun(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { reason = '', by, key }: { reason?: string; by?: string; key?: string },
): Promise<void> {
  const run = await gateway.newestRun(cluster);
  if (run?.status !== 'RUNNING') return;
  const state = await gateway.state(run);
  requireWaitingForApproval(run, state);
  const options = { by, key, reason, expires: SHORT_EXPIRY_MS };
  const statement = await buildStatement(context, state, { kind: 'supersede' }, options);
  const request = { by: '', reason, ...statement } satisfies AbortRequest;
  printNote(context, await gateway.supersede(run, request));
  await waitUntilClosed(context, gateway, run);
}

function requireWaitingForApproval({ runbook, workflowId, startedAt }: RunSummary, state: RunState): void {
  const { phase, cluster, steps } = state;
  if (phase === 'waiting-for-approval') return;
  const hasStartedSteps = steps.some((step) => step.startedAt !== undefined);
  throw failure('CannotSupersede', {
    what: hasStartedSteps
      ? `${runbook} on ${cluster} has already started its steps (phase: ${phase}). Only a run that is waiting for approval can be superseded.`
      : `${runbook} on ${cluster} is not waiting for approval (phase: ${phase}).`,
    where: `${workflowId}, since ${formatTime(startedAt, Date.now())}`,
    next: hasStartedSteps
      ? `Run \`cpr watch ${cluster}\` to follow it, or \`cpr abort ${cluster} --reason '…'\` to roll back its reversible changes.`
      : `Run \`cpr watch ${cluster}\` to follow it, and try again when it is waiting for approval.`,
  });
}

async function waitUntilClosed(context: Context, gateway: Gateway, run: RunSummary): Promise<void> {
  const signal = AbortSignal.any([context.io.signal, AbortSignal.timeout(CLOSE_TIMEOUT_MS)]);
  while (!signal.aborted) {
    const newest = await gateway.newestRun(run.cluster);
    if (newest?.runId !== run.runId || newest.status !== 'RUNNING') return;
    await sleepUnlessAborted(context.pollMs, signal);
  }
  throw failure('TimedOut', {
    what: `Timed out waiting for the superseded recovery of ${run.cluster} to close.`,
    where: run.workflowId,
    next: `Check \`cpr status ${run.cluster}\`, then run \`cpr recover ${run.cluster}\` again.`,
  });
}
