import { messageOf } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { noWorkerData, renderNoWorker } from '../../render/no-worker.ts';
import { renderPauseStatus } from '../../render/pause.ts';
import { renderRun } from '../../render/run/run.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { joinNonEmpty } from '../../render/text.ts';
import { recentFailures, renderUndelivered } from '../../render/undelivered.ts';
import { currentState } from '../../runs/current-state.ts';
import { noRecovery, stateOf } from '../../runs/find-run.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { viewOf } from '../../runs/run-view.ts';
import { isText, printNote, printResult, styleOf } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { type ClusterStatus, readLatestCheck } from './cluster.ts';
import { readFleet } from './fleet.ts';
import { byUrgency, isLeftBroken, rowOf } from './health.ts';
import { renderCluster } from './render-cluster.ts';
import { renderFleet } from './render.ts';

export async function statusOfOne(context: Context, cluster: string): Promise<ExitCode> {
  const gateway = await connectFor(context, cluster);
  const checking = readLatestCheck(gateway, cluster);
  const [pause, checked, run, failed, workers] = await Promise.all([
    gateway.pauses.read(cluster),
    // A recovery is shown even if the health checks cannot be read.
    checking.catch(() => undefined),
    gateway.newestRun(cluster),
    failedDeliveries(context, gateway, cluster),
    gateway.missingWorkers([cluster]),
  ]);
  const status: ClusterStatus = {
    cluster,
    brake: pause,
    ...(run ? checked : await checking),
    ...(workers.clusters.length > 0 && { noWorker: true }),
  };
  const backups = checked?.look?.backups?.newest === undefined ? undefined : checked.look.backups;
  const print: Print = (data, blocks, options) =>
    printResult(context, {
      data: { ...data, backups, ...failed.data, ...noWorkerData(workers) },
      text: () =>
        joinNonEmpty(
          [
            ...blocks,
            failed.text,
            options?.namesMissingWorker ? '' : renderNoWorker(workers, styleOf(context)),
          ],
          '\n\n',
        ),
    });
  if (run && run.status !== 'FAILED') return await statusWithRun(context, gateway, { ...status, run }, print);
  // A run fails only if its input is invalid, which says nothing about the cluster.
  if (run) await gateway.result(run).catch((error: unknown) => printNote(context, `${messageOf(error)}\n`));
  return await statusWithoutRun(context, gateway, status, print);
}

/** Prints a status, and adds the sections that are shown whether or not the cluster has a run. */
type Print = (data: object, blocks: string[], options?: { namesMissingWorker: boolean }) => Promise<void>;

async function statusWithoutRun(
  context: Context,
  gateway: Gateway,
  status: ClusterStatus,
  print: Print,
): Promise<ExitCode> {
  const { cluster, brake, look, schedule } = status;
  // Without an inventory, the name may be mistyped.
  if (!look && !schedule && brake.state === 'off' && !(await context.inventory()))
    throw noRecovery(gateway, cluster);
  const view = viewOf(context);
  const row = rowOf(status, view.now);
  await print(row, [renderCluster(row, view), renderPauseStatus(cluster, brake, view)]);
  if (!look && !schedule) noteNothingFound(context, gateway);
  return exitCodes.done;
}

async function statusWithRun(
  context: Context,
  gateway: Gateway,
  status: ClusterStatus & { run: RunSummary },
  print: Print,
): Promise<ExitCode> {
  const { cluster, brake: pause, run } = status;
  const view = viewOf(context, gateway, run);
  const paused = renderPauseStatus(cluster, pause, view);
  const state = await (run.status === 'RUNNING' ? currentState(gateway, run) : stateOf(gateway, run)).catch(
    (error: unknown) => {
      // The check and the pause are known even if no worker can return the recovery's state.
      const known = joinNonEmpty([renderCluster(rowOf(status, view.now), view), paused], '\n\n');
      if (known !== '' && isText(context)) context.io.out(`${known}\n`);
      throw error;
    },
  );
  const row = rowOf({ ...status, state }, view.now);
  const { health, outage, look } = row;
  await print(
    {
      workflowId: run.workflowId,
      runId: run.runId,
      page: view.page,
      brake: pause,
      state,
      ...(look && { health, outage, look }),
    },
    [renderCluster(row, view), renderRun(state, view), state.paused ? '' : paused],
    { namesMissingWorker: state.storedAt !== undefined },
  );
  if (state.storedAt !== undefined)
    throw failure('NoWorker', {
      what: `No worker is running ${run.workflowId}. It continues from here as soon as one starts.`,
      next: 'Restart its service, or run `cpr worker`.',
    });
  if (state.outcome) return isLeftBroken(row) ? exitCodes.findings : exitCodes.done;
  // Check the pause itself, because the run detects a pause only before its next step.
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

export async function statusOfAll(context: Context): Promise<void> {
  const inventory = await context.inventory();
  const gateway = await context.connect();
  const reading = failedDeliveries(context, gateway);
  const { clusters, missing, workers } = await showWaiting(
    context,
    'Reading cluster status from Temporal',
    () =>
      readFleet(gateway, [...(inventory?.masters.keys() ?? [])], {
        brief: context.options.output === 'text',
      }),
  );
  const view = viewOf(context);
  const rows = clusters.map((one) => rowOf(one, view.now)).sort(byUrgency);
  const failed = await reading;
  await printResult(context, {
    data: { clusters: rows, missing, ...failed.data, ...noWorkerData(workers) },
    text: () =>
      joinNonEmpty([renderFleet(rows, view), failed.text, renderNoWorker(workers, view.style)], '\n\n'),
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
