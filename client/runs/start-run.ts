import type { RecoveryRequest, RunState } from '../../domain/run/run.ts';
import type { Context } from '../context.ts';
import type { ExitCode } from '../exit-codes.ts';
import type { Gateway, StartedRun } from '../gateway.ts';
import { renderEnd } from '../render/run/run.ts';
import { printNote, printResult } from '../terminal/output.ts';
import { claimedName } from '../user-name.ts';
import { runExitCode, waitsForPerson } from './run-outcome.ts';
import { viewOf } from './run-view.ts';
import type { StartOptions } from './start-options.ts';
import { watchRun } from './watch-run.ts';

/** Starts the runbook or joins the open run, and follows it until it needs approval or, with `--wait`, finishes. */
export async function startRun(
  context: Context,
  runbook: string,
  cluster: string,
  options: StartOptions & Pick<RecoveryRequest, 'restore'>,
): Promise<ExitCode> {
  const { node, by, dryRun, breakGlass, restore } = options;
  const request: RecoveryRequest = {
    cluster,
    requester: claimedName(context, by),
    origin: 'cli',
    ...(node === undefined ? {} : { node }),
    ...(dryRun ? { dryRun } : {}),
    ...(breakGlass ? { breakGlass } : {}),
    ...(restore && { restore }),
  };
  const gateway = await context.connect();
  const follow = () => startAndFollow(context, gateway, runbook, request, options);
  let { run, last } = await follow();
  // We joined another user's dry run, which held the cluster lock and has now finished.
  if (last.outcome?.status === 'dry-run' && !dryRun) ({ run, last } = await follow());
  const view = viewOf(context, gateway, run);
  const { workflowId, runId, started } = run;
  const data = { workflowId, runId, started, page: view.page, state: last };
  await printResult(context, { data, text: () => renderEnd(last, view) });
  return runExitCode(last);
}

async function startAndFollow(
  context: Context,
  gateway: Gateway,
  runbook: string,
  request: RecoveryRequest,
  { wait, timeout, dryRun }: StartOptions,
): Promise<{ run: StartedRun; last: RunState }> {
  const run = await gateway.startRecovery(request, runbook);
  const joined = `Joined the open recovery of ${request.cluster}.`;
  printNote(context, run.started ? `Planning ${runbook} (workflow ${run.workflowId}).` : joined);
  const last = await watchRun(context, gateway, run, {
    // A dry run that joined an open recovery only shows the plan.
    until: (state) => !wait && (waitsForPerson(state) || (!run.started && !!dryRun && !!state.plan)),
    timeoutMs: timeout,
  });
  return { run, last };
}
