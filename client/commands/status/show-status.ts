import type { LatestBackups } from '../../../domain/backups/backup.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import type { Gateway } from '../../gateway.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { describeBackups } from '../../render/backups.ts';
import { renderPauseStatus } from '../../render/pause.ts';
import { renderRun } from '../../render/run/run.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { joinNonEmpty, labeled, wrap } from '../../render/text.ts';
import { formatAge, withLocalTimes } from '../../render/time.ts';
import { recentFailures, renderUndelivered } from '../../render/undelivered.ts';
import type { View } from '../../render/view.ts';
import { noRecovery, stateOf } from '../../runs/find-run.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { viewOf } from '../../runs/run-view.ts';
import { isText, printNote, printResult } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { type ClusterStatus, readFleet } from './fleet.ts';
import { byUrgency, healthOf, type StatusRow } from './health.ts';
import { renderFleet } from './render.ts';

export async function statusOfOne(context: Context, cluster: string): Promise<ExitCode> {
  const gateway = await connectFor(context, cluster);
  const checking = latestCheck(gateway, cluster);
  const [pause, checked, run, failed] = await Promise.all([
    gateway.pauses.read(cluster),
    // A recovery is shown even if the health checks cannot be read.
    checking.catch(() => undefined),
    gateway.newestRun(cluster),
    failedDeliveries(context, gateway, cluster),
  ]);
  const backups = checked?.look?.backups?.newest === undefined ? undefined : checked.look.backups;
  if (!run)
    return statusWithoutRun(
      context,
      gateway,
      { cluster, brake: pause, ...(await checking) },
      backups,
      failed,
    );
  const backedUp = backups ? `${describeBackups(backups, context.io.now())}.` : '';
  const paused = renderPauseStatus(cluster, pause, viewOf(context));
  const state = await stateOf(gateway, run).catch((error: unknown) => {
    // A cluster can be paused even if no worker can return the recovery's state.
    const known = joinNonEmpty([paused, backedUp]);
    if (known !== '' && isText(context)) context.io.out(`${known}\n`);
    throw error;
  });
  const view = viewOf(context, gateway, run);
  await printResult(context, {
    data: {
      workflowId: run.workflowId,
      runId: run.runId,
      page: view.page,
      brake: pause,
      state,
      backups,
      ...failed.data,
    },
    text: () =>
      joinNonEmpty(
        [renderRun(state, view), state.paused ? '' : paused, state.outcome ? backedUp : '', failed.text],
        '\n\n',
      ),
  });
  // The outcome of a finished recovery does not affect the exit code.
  if (state.outcome) return exitCodes.done;
  // The run notices a pause only before its next step.
  return pause.state === 'on' ? exitCodes.waiting : runExitCode(state);
}

/** Best effort: the status is shown even if these cannot be read. */
async function failedDeliveries({ io }: Context, gateway: Gateway, cluster?: string) {
  const undelivered = recentFailures(await gateway.undelivered(cluster).catch(() => []), io.now());
  return {
    data: undelivered.length > 0 ? { undelivered } : {},
    text: renderUndelivered(undelivered, io.now()),
  };
}

async function latestCheck(
  gateway: Gateway,
  cluster: string,
): Promise<Pick<ClusterStatus, 'look' | 'schedule'>> {
  const checks = (await gateway.checks()).get(cluster);
  const lastCheck = checks && (await gateway.latestCheckResult(checks));
  return { ...(lastCheck && { look: lastCheck }), ...(checks?.schedule && { schedule: checks.schedule }) };
}

async function statusWithoutRun(
  context: Context,
  gateway: Gateway,
  status: ClusterStatus,
  backups: LatestBackups | undefined,
  failed: Awaited<ReturnType<typeof failedDeliveries>>,
): Promise<ExitCode> {
  const { cluster, brake, look, schedule } = status;
  // Without an inventory, the name may be mistyped.
  if (!look && !schedule && brake.state === 'off' && !(await context.inventory()))
    throw noRecovery(gateway, cluster);
  const view = viewOf(context);
  const row = { ...status, ...healthOf(status, view.now) };
  await printResult(context, {
    data: { ...row, backups, ...failed.data },
    text: () =>
      joinNonEmpty([renderCluster(row, view), renderPauseStatus(cluster, brake, view), failed.text], '\n\n'),
  });
  if (!look && !schedule) noteNothingFound(context, gateway);
  return exitCodes.done;
}

export async function statusOfAll(context: Context): Promise<void> {
  const inventory = await context.inventory();
  const gateway = await context.connect();
  const reading = failedDeliveries(context, gateway);
  const { clusters, missing } = await showWaiting(context, 'Reading cluster status from Temporal', () =>
    readFleet(gateway, [...(inventory?.masters.keys() ?? [])], { brief: context.options.output === 'text' }),
  );
  const view = viewOf(context);
  const rows = clusters.map((one) => Object.assign(one, healthOf(one, view.now))).sort(byUrgency);
  const failed = await reading;
  await printResult(context, {
    data: { clusters: rows, missing, ...failed.data },
    text: () => joinNonEmpty([renderFleet(rows, view), failed.text], '\n\n'),
  });
  if (rows.every(({ run, look, schedule }) => !run && !look && !schedule)) noteNothingFound(context, gateway);
  for (const why of missing) printNote(context, `Results are incomplete: ${why}`);
}

function noteNothingFound(context: Context, { place }: Gateway): void {
  printNote(
    context,
    `Nothing found in ${describeTarget(place)}.\nUse --profile to select a different server.`,
  );
}

/** A cluster that has had no recovery: its latest health check. */
function renderCluster(row: StatusRow, { now, style }: View): string {
  const { cluster, health, headline, since, look } = row;
  const line = (label: string, text = '') => labeled(label, withLocalTimes(text, now), style);
  const faults = (look?.findings ?? []).filter(({ severity }) => severity !== 'info');
  const lasting = since === undefined ? '' : ` for ${formatAge(since, now)}`;
  return joinNonEmpty([
    `${style.bold(wrap(`${cluster}: ${health}${lasting}${headline && ` (${withLocalTimes(headline, now)})`}`))}\n`,
    line('Checked', look && `${formatAge(look.at, now)} ago.`),
    ...faults.map(({ sentence }) => line('Found', sentence)),
    line('Schedule', describeSchedule(row)),
    line('Backups', look?.backups?.newest && `${describeBackups(look.backups, now)}.`),
    line('Recovery', look?.notProposed ? `None proposed: ${look.notProposed}` : 'None found in Temporal.'),
    line('Next', health === 'healthy' ? '' : `Run \`cpr diagnose ${cluster}\` to check the cluster now.`),
  ]);
}

function describeSchedule({ cluster, schedule }: StatusRow): string {
  if (!schedule) return `None. Run \`cpr schedule set ${cluster}\` to create one.`;
  return schedule.paused ? `Paused: ${schedule.note}` : `Every ${formatDuration(schedule.everyMs)}.`;
}
