import type { Client } from '@temporalio/client';
import { renderReport } from '../domain/pages/report.ts';
import { asTerminated } from '../domain/pages/terminated.ts';
import type { Outcome, RunState } from '../domain/run/run.ts';

const TIMEOUT_MS = 8_000;

/** A terminated run has no result, so this builds one. It needs a worker, which replays the run for the query. */
export function readTerminated(
  client: Client,
  { workflowId, runId }: { workflowId: string; runId: string },
): Promise<{ outcome: Outcome; state: RunState; report: string }> {
  const handle = client.workflow.getHandle(workflowId, runId);
  const execution = { workflowId, runId };
  const { namespace } = client.options;
  return client.withDeadline(Date.now() + TIMEOUT_MS, async () => {
    const [last, { closeTime = new Date(), raw }, { history }] = await Promise.all([
      handle.query<RunState>('state'),
      handle.describe(),
      client.workflowService.getWorkflowExecutionHistoryReverse({ namespace, execution, maximumPageSize: 1 }),
    ]);
    const { identity, reason } = history?.events?.[0]?.workflowExecutionTerminatedEventAttributes ?? {};
    const state = asTerminated(last, {
      at: closeTime.toISOString(),
      by: identity ?? '',
      reason: reason ?? '',
      wasReset: Boolean(raw.workflowExtendedInfo?.resetRunId),
    });
    return { outcome: state.outcome, state, report: renderReport(state) };
  });
}
