import { randomUUID } from 'node:crypto';
import type { HealthCheck } from '../../../../workflows/health-check/workflow.ts';
import { type HealthCheckResult, recoveryWorkflowId, runbookQueue } from '../../../../workflows/messages.ts';
import type { Recovery } from '../recoveries.ts';
import type { Recoveries } from '../served-clusters.ts';

/** Runs one health check and returns its result. */
export function checkHealth(
  { temporal }: Pick<Recoveries, 'temporal'>,
  cluster: string,
  propose = true,
): Promise<HealthCheckResult> {
  return temporal.client.workflow.execute<typeof HealthCheck>('HealthCheck', {
    workflowId: `health-check/${cluster}/${randomUUID()}`,
    taskQueue: runbookQueue,
    args: [{ cluster, propose }],
  });
}

/** The newest run of the cluster. */
export function latestRun({ temporal }: Recoveries, cluster: string): Recovery {
  return temporal.client.workflow.getHandle(recoveryWorkflowId(cluster)) as Recovery;
}

export function codesOf({ findings }: HealthCheckResult): string[] {
  return findings.map(({ code }) => code);
}
