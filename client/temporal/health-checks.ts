import { formatDuration } from '../../domain/text.ts';
import type { HealthCheckInput, HealthCheckResult } from '../../workflows/messages.ts';
import type { WaitOptions } from '../gateway.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { startAndWait } from './start-workflow.ts';

export async function diagnose(
  session: Session,
  cluster: string,
  options: WaitOptions,
  workflowId = `diagnose/${cluster}/${crypto.randomUUID().slice(0, 8)}`,
): Promise<HealthCheckResult> {
  const input: HealthCheckInput = { cluster, propose: false };
  const attempt = { place: session.place, cluster, doing: `inspect ${cluster}` };
  const start = {
    workflowId,
    args: [input],
    // The client stops waiting by then, and the workflow must not stay open indefinitely.
    workflowExecutionTimeout: options.timeoutMs + 30_000,
    staticSummary: `Diagnose ${cluster} (read-only)`,
  };
  return translated(attempt, () =>
    startAndWait(session, 'HealthCheck', start, options, {
      what: `The diagnosis of ${cluster} timed out after ${formatDuration(options.timeoutMs)}.`,
      where: workflowId,
      next: `Check the workflow history in the Web UI to see what is pending. The worker for cluster/${cluster} may have just stopped.`,
    }),
  );
}
