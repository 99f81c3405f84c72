import { labelOf } from '../../../domain/pages/labels.ts';
import { recoveriesLink } from '../../../domain/pages/run-link.ts';
import { shortRunId } from '../../../domain/run/outcome/archived-report.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunFilter, RunSummary } from '../../gateway.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { knownNames } from '../../render/known-names.ts';
import { noWorkerData, renderNoWorker } from '../../render/no-worker.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { joinNonEmpty, table, WIDE, wrap } from '../../render/text.ts';
import { formatAge, formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printNote, printResult } from '../../terminal/output.ts';

export async function showRuns(context: Context, filter: RunFilter): Promise<void> {
  const { cluster, limit } = filter;
  if (cluster !== undefined) await requireKnown(context, cluster);
  const gateway = await context.connect();
  await requireRunbook(gateway, filter.runbook);
  // One more than is shown, to know whether there are more.
  const found = await gateway.runs({ ...filter, limit: limit + 1 });
  const runs = latest(found, limit).map((run) => Object.assign(run, { state: stateOf(run) }));
  const more = found.length > limit;
  const none = `No ${filter.open ? 'open ' : ''}recoveries found in ${describeTarget(gateway.place)}.`;
  const open = runs.filter(({ status }) => status === 'RUNNING').map((run) => run.cluster);
  const workers = await gateway.missingWorkers(cluster === undefined ? open : [cluster]);
  const view = viewOf(context);
  const list = runs.length === 0 ? wrap(none) : renderRuns(runs, cluster === undefined, view);
  await printResult(context, {
    data: { runs, more, ...noWorkerData(workers) },
    text: () => joinNonEmpty([list, renderNoWorker(workers, view.style)], '\n\n'),
  });
  if (more) printNote(context, `\nThere are more than ${limit}. Use --limit to see them.`);
  if (runs.length > 0) noteNextSteps(context, gateway, cluster, more);
}

function noteNextSteps(
  context: Context,
  { place }: Gateway,
  cluster: string | undefined,
  isAfterNote: boolean,
): void {
  printNote(
    context,
    `${isAfterNote ? '' : '\n'}For a report: \`cpr report ${cluster ?? '<cluster>'} --run <run>\``,
  );
  const { webUi, namespace } = place;
  if (webUi !== undefined) printNote(context, `In the Web UI:\n  ${recoveriesLink({ webUi, namespace })}`);
}

/** This command does not use a worker, so it recognizes a custom runbook only if that runbook has runs. */
async function requireRunbook(gateway: Gateway, written: string | undefined): Promise<void> {
  const names: string[] = runbooks.map(({ name }) => name);
  if (written === undefined || names.includes(written)) return;
  if ((await gateway.runs({ runbook: written, limit: 1 })).length > 0) return;
  throw failure('BadUsage', {
    what: `Unknown runbook: ${written}. It is not built in, and has no runs.`,
    next: knownNames('runbooks', written, names),
  });
}

const endOf = ({ closedAt }: RunSummary) => closedAt?.getTime() ?? Number.MAX_SAFE_INTEGER;

/**
 * Keeps the `limit` runs that closed most recently. Open runs take priority, so that an old one is still
 * listed.
 */
function latest(runs: RunSummary[], limit: number): RunSummary[] {
  const kept = new Set(runs.toSorted((one, other) => endOf(other) - endOf(one)).slice(0, limit));
  return runs.filter((run) => kept.has(run));
}

/**
 * Uses the workflow status unless the run is open or completed, because the search attributes of a terminated
 * run still show its last phase.
 */
function stateOf({ status, incident = 'open', phase }: RunSummary): string {
  if (status !== 'RUNNING') return status === 'COMPLETED' ? incident : status.toLowerCase();
  return incident === 'open' && phase === 'waiting-for-approval' ? phase : incident;
}

export function labelOfRun(run: RunSummary): string {
  const state = stateOf(run);
  return state === 'waiting-for-approval' ? 'needs approval' : labelOf(state);
}

function renderRuns(runs: RunSummary[], withCluster: boolean, { now, wide }: View): string {
  const head = ['RUN', 'AGE', 'STATE', 'RUNBOOK', ...(wide ? ['STARTED', 'DURATION'] : [])];
  const rows = runs.map((run) => {
    const { runId, startedAt, closedAt, runbook, cluster } = run;
    return [
      shortRunId(runId),
      formatAge(startedAt, now),
      labelOfRun(run),
      runbook,
      ...(wide
        ? [formatTime(startedAt, 0), formatDuration(Number(closedAt ?? now) - Number(startedAt))]
        : []),
      ...(withCluster ? [cluster] : []),
    ];
  });
  // A name is never truncated, because it is the argument of the next command.
  return table(withCluster ? [...head, 'CLUSTER'] : head, rows, 2 * WIDE);
}
