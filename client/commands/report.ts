import { dirname } from 'node:path';
import { labelOf } from '../../domain/pages/labels.ts';
import { shortRunId } from '../../domain/run/outcome/archived-report.ts';
import type { Context } from '../context.ts';
import type { Declare } from '../declare-command.ts';
import { isFailure } from '../failure.ts';
import type { Gateway, RunSummary } from '../gateway.ts';
import { connectFor } from '../inventory/require-known.ts';
import { printable } from '../render/text.ts';
import { formatTime } from '../render/time.ts';
import { requireRun, requireRunById } from '../runs/find-run.ts';
import { isText, printNote, printResult } from '../terminal/output.ts';

export const declareReport: Declare = (parent) => {
  parent
    .command('report')
    .summary('Print the incident report')
    .description(
      "Print the Markdown report of a cluster's latest recovery: summary, timeline, plan, approvals, evidence and follow-up work. For an open recovery, the report covers the progress so far.\n\nIn a terminal, only the summary is printed. Use -o wide for the full report.",
    )
    .argument('<cluster>', 'Cluster name from the inventory')
    .option('--run <id>', 'Run ID, or ID prefix, of an earlier recovery')
    .examples(
      ['cpr report prod-eu-1', 'Print the summary to paste into a ticket'],
      ['cpr report prod-eu-1 > incident.md', 'Save the full report'],
      ['cpr report prod-eu-1 -o json', 'Print the report as JSON'],
      ['cpr report prod-eu-1 --run 01a29444-5f3c', 'Print the report of an earlier recovery'],
    )
    .handle(async (context, cluster: string, { run: named }: { run?: string }) => {
      const gateway = await connectFor(context, cluster);
      const { run, keptIn, data } = await findReport(context, gateway, cluster, named);
      await printResult(context, {
        data: keptIn === undefined ? data : { ...data, keptIn },
        text: () =>
          wantsFullReport(context) ? printable(data.report).trimEnd() : summaryOf(data.report, run),
      });
      if (keptIn !== undefined && isText(context))
        printNote(
          context,
          `Temporal no longer retains this recovery. Showing the report saved in ${keptIn}.`,
        );
      if (named === undefined) await listEarlierRuns(context, gateway, run);
    });
};

interface FoundReport {
  run: Pick<RunSummary, 'cluster' | 'runId' | 'startedAt'>;
  /** Path of the saved report, if Temporal no longer retains the run. */
  keptIn?: string;
  data: { report: string; [fact: string]: unknown };
}

async function findReport(
  context: Context,
  gateway: Gateway,
  cluster: string,
  named: string | undefined,
): Promise<FoundReport> {
  try {
    const run = await (named === undefined
      ? requireRun(gateway, cluster)
      : requireRunById(gateway, cluster, named));
    const open = run.status === 'RUNNING';
    if (!open) return { run, data: { open, ...(await gateway.result(run)) } };
    const { currentReport } = await import('../runs/current-state.ts');
    return { run, data: { open, ...(await currentReport(gateway, run)) } };
  } catch (error) {
    if (!isFailure(error, 'NoRecovery')) throw error;
    const [kept, another] = await archivedReports(context, gateway, cluster, named);
    if (!kept || (named !== undefined && another)) throw error;
    const { path, outcome, state, report, runId } = kept;
    const run = { cluster, runId, startedAt: new Date(state.startedAt) };
    return { run, keptIn: path, data: { open: false, outcome, state, report } };
  }
}

/** Locally saved reports of recoveries that Temporal no longer retains, newest first. */
async function archivedReports(context: Context, gateway: Gateway, cluster: string, named?: string) {
  const { requireInventory } = await import('../inventory/known-clusters.ts');
  const directory = (await requireInventory(context).catch(() => undefined))?.reports?.directory;
  if (directory === undefined) return [];
  const { listArchivedReports } = await import('../../worker/storage/archived-reports.ts');
  const retained = await gateway.recentRuns(cluster).catch(() => []);
  const kept = await listArchivedReports(directory, cluster, named);
  return kept.filter(({ runId }) => retained.every((run) => run.runId !== runId));
}

/** Lists earlier runs, so that a later refused or no-op run does not hide the run that made the repair. */
async function listEarlierRuns(
  context: Context,
  gateway: Gateway,
  newest: FoundReport['run'],
): Promise<void> {
  if (!isText(context)) return;
  const { cluster, runId: shown } = newest;
  const recent = await gateway.recentRuns(cluster).catch(() => []);
  const kept = await archivedReports(context, gateway, cluster);
  const all = [
    ...recent.map(({ runId, incident = 'ended', startedAt }) => ({ runId, incident, startedAt, where: '' })),
    ...kept.map(({ runId, outcome, state, path }) => ({
      runId,
      incident: outcome.status,
      startedAt: new Date(state.startedAt),
      where: `, saved in ${dirname(path)}`,
    })),
  ];
  const earlier = all
    .filter(({ runId, startedAt }) => runId !== shown && startedAt < newest.startedAt)
    .toSorted((one, other) => other.startedAt.getTime() - one.startedAt.getTime())
    .slice(0, 3);
  for (const { runId, incident, startedAt, where } of earlier)
    printNote(
      context,
      `Earlier run: ${labelOf(incident)}, started ${formatTime(startedAt, context.io.now())}${where}: \`cpr report ${cluster} --run ${shortRunId(runId)}\``,
    );
}

/** A terminal gets only the summary; a file or pipe gets the full report. */
function wantsFullReport({ io, options }: Context): boolean {
  return !io.terminalOut || options.output === 'wide';
}

/** Everything before the first section. */
function summaryOf(report: string, { cluster }: FoundReport['run']): string {
  const [summary = ''] = printable(report).split('\n## ');
  return `${summary.trimEnd()}\n\nFor the full report with plan, approvals and timeline:\n  cpr report ${cluster} > incident.md`;
}
