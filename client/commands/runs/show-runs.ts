import { labelOf } from '../../../domain/pages/labels.ts';
import { shortRunId } from '../../../domain/run/outcome/archived-report.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunFilter, RunSummary } from '../../gateway.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { knownNames } from '../../render/known-names.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { table, WIDE, wrap } from '../../render/text.ts';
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
  await printResult(context, {
    data: { runs, more },
    text: () => (runs.length === 0 ? wrap(none) : renderRuns(runs, cluster === undefined, viewOf(context))),
  });
  if (more) printNote(context, `\nThere are more than ${limit}. Use --limit to see them.`);
  if (runs.length > 0)
    printNote(
      context,
      `${more ? '' : '\n'}For a report: \`cpr report ${cluster ?? '<cluster>'} --run <run>\``,
    );
}

/** Without asking a worker, a custom runbook is known only by its runs. */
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

/** Drops the run that closed first, so that an old open run is still listed. */
function latest(runs: RunSummary[], limit: number): RunSummary[] {
  const kept = new Set(runs.toSorted((one, other) => endOf(other) - endOf(one)).slice(0, limit));
  return runs.filter((run) => kept.has(run));
}

/** The search attributes of a terminated run still say what it was doing. */
function stateOf({ status, incident = 'open', phase }: RunSummary): string {
  if (status !== 'RUNNING') return status === 'COMPLETED' ? incident : status.toLowerCase();
  return incident === 'open' && phase === 'waiting-for-approval' ? phase : incident;
}

function renderRuns(
  runs: (RunSummary & { state: string })[],
  withCluster: boolean,
  { now, wide }: View,
): string {
  const head = ['RUN', 'AGE', 'STATE', 'RUNBOOK', ...(wide ? ['STARTED', 'DURATION'] : [])];
  const rows = runs.map(({ runId, startedAt, closedAt, state, runbook, cluster }) => [
    shortRunId(runId),
    formatAge(startedAt, now),
    state === 'waiting-for-approval' ? 'needs approval' : labelOf(state),
    runbook,
    ...(wide ? [formatTime(startedAt, 0), formatDuration(Number(closedAt ?? now) - Number(startedAt))] : []),
    ...(withCluster ? [cluster] : []),
  ]);
  // A name is never truncated, because it is the argument of the next command.
  return table(withCluster ? [...head, 'CLUSTER'] : head, rows, 2 * WIDE);
}
