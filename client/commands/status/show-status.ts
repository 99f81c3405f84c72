import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import type { Gateway } from '../../gateway.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { describeBackups } from '../../render/backups.ts';
import { renderPauseStatus } from '../../render/pause.ts';
import { renderRun } from '../../render/run.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { joinNonEmpty } from '../../render/text.ts';
import { requireRun, stateOf } from '../../runs/find-run.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { viewOf } from '../../runs/run-view.ts';
import { isText, printNote, printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-waiting.ts';
import { readFleet } from './fleet.ts';
import { byUrgency, healthOf } from './health.ts';
import { renderFleet } from './render.ts';

export async function statusOfOne(context: Context, cluster: string): Promise<ExitCode> {
  const gateway = await connectFor(context, cluster);
  const [brake, backups] = await Promise.all([gateway.brake.read(cluster), latestBackups(gateway, cluster)]);
  const backedUp = backups ? `${describeBackups(backups, context.io.now())}.` : '';
  const paused = renderPauseStatus(cluster, brake, viewOf(context));
  const { run, state } = await newestState(gateway, cluster).catch((error: unknown) => {
    // A cluster can be paused even if it has no recovery, or no worker can return the recovery's state.
    const known = joinNonEmpty([paused, backedUp]);
    if (known !== '' && isText(context)) context.io.out(`${known}\n`);
    throw error;
  });
  const view = viewOf(context, gateway, run);
  await printResult(context, {
    data: { workflowId: run.workflowId, runId: run.runId, page: view.page, brake, state, backups },
    text: () =>
      joinNonEmpty(
        [renderRun(state, view), state.paused ? '' : paused, state.outcome ? backedUp : ''],
        '\n\n',
      ),
  });
  // The outcome of a finished recovery does not affect the exit code.
  return state.outcome ? exitCodes.done : runExitCode(state);
}

/** From the latest health check, if that found a backup. */
async function latestBackups(gateway: Gateway, cluster: string) {
  const checks = await gateway.checks().then(
    (all) => all.get(cluster),
    () => undefined,
  );
  const { backups } = (checks && (await gateway.latestCheckResult(checks).catch(() => undefined))) ?? {};
  return backups?.newest === undefined ? undefined : backups;
}

async function newestState(gateway: Gateway, cluster: string) {
  const run = await requireRun(gateway, cluster);
  return { run, state: await stateOf(gateway, run) };
}

export async function statusOfAll(context: Context): Promise<void> {
  const inventory = await context.inventory();
  const gateway = await context.connect();
  const { clusters, missing } = await showWaiting(context, 'Reading cluster status from Temporal', () =>
    readFleet(gateway, [...(inventory?.masters.keys() ?? [])]),
  );
  const view = viewOf(context);
  const rows = clusters.map((one) => Object.assign(one, healthOf(one, view.now))).sort(byUrgency);
  await printResult(context, { data: { clusters: rows, missing }, text: () => renderFleet(rows, view) });
  if (rows.every(({ run, look, schedule }) => !run && !look && !schedule))
    printNote(
      context,
      `Nothing found in ${describeTarget(gateway.place)}.\nUse --profile to select a different server.`,
    );
  for (const why of missing) printNote(context, `Results are incomplete: ${why}`);
}
