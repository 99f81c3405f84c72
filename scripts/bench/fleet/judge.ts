import type { Client } from '@temporalio/client';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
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

/**
 * A schedule begins when the server first runs it, not when it is created, and nothing is due before that. It can be
 * described only once it runs.
 */
export async function untilSchedulesRun(client: Client, clusters: PracticeCluster[]): Promise<void> {
  await forEachConcurrently(clusters, 4, async ({ name }) => {
    await client.schedule.getHandle(healthCheckScheduleId(name)).describe();
  });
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

/** One entry for each missed check: its cluster, and what Temporal's schedule says about it. */
export async function missedChecks(
  client: Client,
  clusters: PracticeCluster[],
  checks: ScheduledCheck[],
  intervals: number,
): Promise<string[]> {
  const byCluster = Map.groupBy(checks, ({ cluster }) => cluster);
  const missed: string[] = [];
  for (const { name } of clusters) {
    const started = byCluster.get(name) ?? [];
    const count = intervals - started.filter(({ isCompleted }) => isCompleted).length;
    if (count <= 0) continue;
    const { info } = await client.schedule.getHandle(healthCheckScheduleId(name)).describe();
    const why = `${started.length} started, ${info.numActionsSkippedOverlap} overlapped, ${info.numActionsMissedCatchupWindow} too late`;
    missed.push(...Array.from({ length: count }, () => `${name} (${why})`));
  }
  return missed;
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
