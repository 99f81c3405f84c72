import { labelOf } from '../../domain/pages/labels.ts';
import { shortRunId } from '../../domain/run/outcome/archived-report.ts';
import type { RunState } from '../../domain/run/run.ts';
import { failure } from '../failure.ts';
import type { Gateway, RunSummary } from '../gateway.ts';
import { describeTarget } from '../render/temporal-target.ts';
import { formatTime } from '../render/time.ts';

export async function requireRun(gateway: Gateway, cluster: string): Promise<RunSummary> {
  const run = await gateway.newestRun(cluster);
  if (run) return run;
  throw noRecovery(gateway, cluster);
}

export function noRecovery(gateway: Gateway, cluster: string): Error {
  return failure('NoRecovery', {
    what: `No recovery of ${cluster} found in Temporal.`,
    where: describeTarget(gateway.place),
    next: `If there was one, it is past the namespace retention period or on a different server (--profile). ${howToStart(cluster)}`,
  });
}

/** Finds a recent run by ID prefix, or an older run by its full ID. */
export async function requireRunById(gateway: Gateway, cluster: string, id: string): Promise<RunSummary> {
  const runs = await gateway.recentRuns(cluster);
  const [run, another] = runs.filter(({ runId }) => id !== '' && runId.startsWith(id));
  if (run && !another) return run;
  const older = run ? undefined : await gateway.runWithId(cluster, id);
  if (older) return older;
  const known = runs
    .map(({ runId, incident = 'ended' }) => `${shortRunId(runId)} (${labelOf(incident)})`)
    .join(', ');
  throw failure('NoRecovery', {
    what: `${run ? 'More than one run' : 'No run'} of recovery/${cluster} has an ID that starts with ${id}.`,
    where: describeTarget(gateway.place),
    next: known === '' ? howToStart(cluster) : `Available runs: ${known}.`,
  });
}

/** Finds the open recovery and returns it with its state. */
export async function requireOpenRun(
  gateway: Gateway,
  cluster: string,
): Promise<{ run: RunSummary; state: RunState }> {
  const run = await gateway.newestRun(cluster);
  if (run?.status === 'RUNNING') return { run, state: await gateway.state(run) };
  const last = run?.closedAt ? `; the last one finished at ${formatTime(run.closedAt, Date.now())}` : '';
  throw failure('NoRecovery', {
    what: `No recovery of ${cluster} is open${last}.`,
    where: describeTarget(gateway.place),
    next: run
      ? `Run \`cpr report ${cluster}\` to see its outcome, or \`cpr diagnose ${cluster}\` to check the cluster.`
      : howToStart(cluster),
  });
}

/** Needs a worker only while the run is open. */
export async function stateOf(gateway: Gateway, run: RunSummary): Promise<RunState> {
  return run.status === 'RUNNING' ? gateway.state(run) : (await gateway.result(run)).state;
}

function howToStart(cluster: string): string {
  return `Run \`cpr diagnose ${cluster}\` to check the cluster, or \`cpr recover ${cluster}\` to start a recovery.`;
}
