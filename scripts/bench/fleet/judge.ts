import type { Client } from '@temporalio/client';
import type { Received } from '../../../test/support/receiver.ts';
import { healthCheckScheduleId } from '../../../workflows/messages.ts';
import type { PracticeCluster } from './environment.ts';

export interface ScheduledCheck {
  cluster: string;
  isCompleted: boolean;
  isRunning: boolean;
  /** From the scheduled time to the result. */
  delayMs: number;
}

/** The checks that were scheduled for a time from `from` until just before `until`. */
export async function checksBetween(client: Client, from: number, until: number): Promise<ScheduledCheck[]> {
  const prefix = healthCheckScheduleId('');
  const checks: ScheduledCheck[] = [];
  for await (const run of client.workflow.list({ query: `WorkflowType = 'HealthCheck'`, pageSize: 1000 })) {
    // Temporal appends the scheduled time to the workflow ID.
    const [, id = '', time = ''] = /^(.*)-(\d{4}-\d\d-\d\dT.*)$/.exec(run.workflowId) ?? [];
    const due = Date.parse(time);
    if (!(due >= from && due < until)) continue;
    checks.push({
      cluster: id.slice(prefix.length),
      isCompleted: run.status.name === 'COMPLETED',
      isRunning: run.status.name === 'RUNNING',
      delayMs: Number(run.closeTime ?? Date.now()) - due,
    });
  }
  return checks;
}

export function countMissed(
  clusters: PracticeCluster[],
  checks: ScheduledCheck[],
  intervals: number,
): number {
  const completed = Map.groupBy(
    checks.filter(({ isCompleted }) => isCompleted),
    ({ cluster }) => cluster,
  );
  return clusters.reduce(
    (sum, { name }) => sum + Math.max(0, intervals - (completed.get(name)?.length ?? 0)),
    0,
  );
}

/** A faulty cluster must get exactly one message, and a healthy one none. Returns the clusters for which that fails. */
export function misreported(clusters: PracticeCluster[], messages: Received[]): string[] {
  const byCluster = Map.groupBy(messages, ({ cluster }) => cluster);
  return clusters.flatMap(({ name, fault }) => {
    const events = (byCluster.get(name) ?? []).map(({ event }) => String(event));
    return events.length === (fault ? 1 : 0)
      ? []
      : `${name} (${fault ?? 'healthy'}): ${events.join(', ') || 'nothing'}`;
  });
}
