import { approvalLink } from '../../domain/pages/run-link.ts';
import { shortRunId } from '../../domain/run/archived-report.ts';
import type { Gateway, RunSummary } from '../gateway.ts';
import { runPage } from '../runs/run-view.ts';
import { followReset } from '../triggers/after-reset.ts';
import type { ApiResponse } from '../triggers/api.ts';
import { Refusal } from './refusal.ts';
import { runView } from './views/run.ts';
import { admit, type Answer, type Visit } from './visit.ts';

/** The caller must have admitted the visitor. A link from before a reset leads to the run that continues it. */
export async function findRun(
  { connect }: Visit,
  cluster: string,
  runId: string,
): Promise<{ gateway: Gateway; run: RunSummary }> {
  const gateway = await connect();
  const run = await gateway.runWithId(cluster, runId);
  if (run) return { gateway, run: await followReset(gateway, run) };
  const next = `If its report was archived, \`cpr report ${cluster} --run ${shortRunId(runId)}\` shows it.`;
  throw new Refusal(404, `Temporal has no such run of ${cluster}. ${next}`);
}

export async function showRun(visit: Visit, cluster: string, runId: string): Promise<Answer> {
  const decider = await admit(visit, cluster);
  const { gateway, run } = await findRun(visit, cluster, runId);
  const links = { webUi: runPage(gateway.place, run), path: approvalLink('', run) };
  if (run.status !== 'RUNNING') {
    const { state, report } = await gateway.result(run);
    return runView({ state, report, pause: { state: 'off' }, ...links }, decider, visit.now());
  }
  const [state, pause] = await Promise.all([gateway.state(run), gateway.brake.read(cluster)]);
  return runView({ state, pause, ...links }, decider, visit.now());
}

/** Leads to the cluster's open run, or else to its line in the list. */
export async function showCluster(visit: Visit, cluster: string): Promise<ApiResponse> {
  await admit(visit, cluster);
  const run = await (await visit.connect()).newestRun(cluster);
  const location = run?.status === 'RUNNING' ? approvalLink('', run) : `/?q=${encodeURIComponent(cluster)}`;
  return { status: 303, headers: { location } };
}

export async function downloadReport(visit: Visit, cluster: string, runId: string): Promise<ApiResponse> {
  await admit(visit, cluster);
  const { gateway, run } = await findRun(visit, cluster, runId);
  const body = run.status === 'RUNNING' ? await gateway.report(run) : (await gateway.result(run)).report;
  const headers = { 'content-disposition': `attachment; filename="${cluster}-${shortRunId(run.runId)}.md"` };
  return { status: 200, headers, body };
}
