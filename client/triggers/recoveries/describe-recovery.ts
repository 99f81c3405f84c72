import { phases } from '../../../domain/pages/run-summary.ts';
import { headingOf } from '../../../domain/pages/summaries.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { CommandFailure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { runPage } from '../../runs/run-view.ts';
import { waitOf } from '../wait.ts';
import type { RecoveryResponse } from './schemas.ts';

/** The full description of a recovery. If no worker responds, an open recovery is described without its phase. */
export async function describeRecovery(
  gateway: Gateway,
  run: RunSummary,
  base: string,
): Promise<RecoveryResponse> {
  const summary = summarizeRecovery(gateway, run, base);
  try {
    if (run.status !== 'RUNNING') {
      const { outcome } = await gateway.result(run);
      const status = outcome.status === 'terminated' ? summary.status : outcome.status;
      return { ...summary, status, sentence: outcome.sentence };
    }
    const state = await gateway.state(run);
    return { ...summary, sentence: sentenceOf(state), ...waitOf(run.cluster, state) };
  } catch (error) {
    if (error instanceof CommandFailure) return summary;
    throw error;
  }
}

/** Uses only the data in Temporal's workflow list. */
export function summarizeRecovery({ place }: Gateway, run: RunSummary, base: string): RecoveryResponse {
  const { cluster, runbook, runId, startedAt, closedAt, incident } = run;
  const isOpen = run.status === 'RUNNING';
  const page = runPage(place, run);
  const status = isOpen ? 'open' : run.status === 'COMPLETED' ? (incident ?? 'ended') : 'failed';
  return {
    id: runId,
    cluster,
    runbook,
    status,
    sentence: `${headingOf({ runbook, cluster })} ${isOpen ? 'is open' : `has finished: ${status}`}.`,
    startedAt: startedAt.toISOString(),
    ...(closedAt && { endedAt: closedAt.toISOString() }),
    address: `${base}/v1/clusters/${cluster}/recoveries/${runId}`,
    ...(page !== undefined && { page }),
  };
}

function sentenceOf(state: RunState): string {
  const what = headingOf(state);
  if (state.paused) return `${what} is waiting: recoveries of ${state.cluster} are paused.`;
  return state.phase === 'waiting-for-approval'
    ? `${what} is waiting for approval. Nothing is changed until the plan is approved.`
    : `${what} is ${phases[state.phase]}.`;
}
