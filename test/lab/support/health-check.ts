import type { HealthCheck } from '../../../workflows/health-check/workflow.ts';
import { type HealthCheckResult, runbookQueue } from '../../../workflows/messages.ts';
import type { LabFixture } from './lab-fixture.ts';

export type { HealthCheckResult };

/** Runs a read-only health check, like `cpr diagnose`. */
export function healthCheckWorkflow({ lab, temporal }: LabFixture): Promise<HealthCheckResult> {
  return temporal.client.workflow.execute<typeof HealthCheck>('HealthCheck', {
    workflowId: `diagnosis-${Date.now()}`,
    taskQueue: runbookQueue,
    args: [{ cluster: lab.name, propose: false }],
  });
}

/** True unless the finding is informational or a consequence of another finding. */
export function isFault({ cause, severity }: HealthCheckResult['findings'][number]): boolean {
  return cause === undefined && severity !== 'info';
}
