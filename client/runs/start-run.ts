import { ifDefined } from '../../domain/if-defined.ts';
import type { RecoveryRequest, RunState } from '../../domain/run/run.ts';
import { renderHealth } from '../commands/diagnose/render.ts';
import type { Context } from '../context.ts';
import type { ExitCode } from '../exit-codes.ts';
import type { Gateway, StartedRun } from '../gateway.ts';
import { renderEnd } from '../render/run/run.ts';
import type { View } from '../render/view.ts';
import { printNote, printResult } from '../terminal/output.ts';
import { claimedName } from '../user-name.ts';
import type { ChosenRecovery } from './choose-recovery.ts';
import { runExitCode, waitsForPerson } from './run-outcome.ts';
import { viewOf } from './run-view.ts';
import type { StartOptions } from './start-options.ts';
import { watchRun } from './watch-run.ts';

interface RunOptions
  extends
    StartOptions,
    Pick<RecoveryRequest, 'restore' | 'replace' | 'staged' | 'differences' | 'parameters'>,
    Omit<ChosenRecovery, 'runbook'> {
  /** Not called for a run that was only joined. */
  onStarted?: () => void;
}

/** Starts the runbook or joins the open run, and follows it until it needs approval or, with `--wait`, finishes. */
export async function startRun(
  context: Context,
  runbook: string,
  cluster: string,
  options: RunOptions,
): Promise<ExitCode> {
  const request = requestOf(context, cluster, options);
  const gateway = await context.connect();
  const follow = () => startAndFollow(context, gateway, runbook, request, options);
  let { run, last } = await follow();
  // We joined another user's dry run, which held the cluster lock and has now finished.
  if (last.outcome?.status === 'dry-run' && !options.dryRun) ({ run, last } = await follow());
  return printRun(context, gateway, run, last, options);
}

export function requestOf(context: Context, cluster: string, options: RunOptions): RecoveryRequest {
  const { node, by, dryRun, breakGlass, restore, replace, staged, differences, parameters, unrepairable } =
    options;
  return {
    cluster,
    requester: claimedName(context, by),
    origin: 'cli',
    ...ifDefined({ node, parameters }),
    ...(dryRun ? { dryRun } : {}),
    ...(breakGlass ? { breakGlass } : {}),
    ...(restore && { restore }),
    ...(replace && { replace }),
    ...(staged && { staged }),
    ...(differences && { differences }),
    ...(unrepairable && { unrepairable }),
  };
}

export async function printRun(
  context: Context,
  gateway: Gateway,
  run: StartedRun,
  last: RunState,
  options: RunOptions,
): Promise<ExitCode> {
  const view = viewOf(context, gateway, run);
  const { workflowId, runId, started } = run;
  const data = { workflowId, runId, started, page: view.page, state: last };
  await printResult(context, { data, text: () => renderResult(last, options, view) });
  return runExitCode(last);
}

function renderResult(state: RunState, { diagnosis, unrepairable }: RunOptions, view: View): string {
  if (!diagnosis || state.outcome?.status !== 'refused') return renderEnd(state, view);
  const health = renderHealth(diagnosis, view);
  return unrepairable
    ? `No runbook applies, so nothing was changed.\n\n${health}`
    : `${health}\n\n${renderEnd(state, view)}`;
}

async function startAndFollow(
  context: Context,
  gateway: Gateway,
  runbook: string,
  request: RecoveryRequest,
  { wait, timeout, dryRun, diagnosis, onStarted }: RunOptions,
): Promise<{ run: StartedRun; last: RunState }> {
  const run = await gateway.startRecovery(request, runbook);
  if (run.started) onStarted?.();
  if (!run.started) printNote(context, `Joined the open recovery of ${request.cluster}.`);
  else if (!diagnosis) printNote(context, `Planning ${runbook} (workflow ${run.workflowId}).`);
  const last = await watchRun(context, gateway, run, {
    // A dry run that joined an open recovery only shows the plan.
    until: (state) => !wait && (waitsForPerson(state) || (!run.started && !!dryRun && !!state.plan)),
    timeoutMs: timeout,
  });
  return { run, last };
}
