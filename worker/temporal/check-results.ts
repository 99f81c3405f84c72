import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import { type CheckRef, listScheduledChecks, readCheckResult } from './scheduled-checks.ts';

/** After a restart, the results of a whole fleet are unread. */
const CONCURRENT_READS = 16;

/** The scheduled health checks of one cluster. */
export interface Checks {
  /** 0 if paused. */
  everyMs: number;
  /** False until a new schedule is first due. */
  hasStarted: boolean;
  /** The result of the latest completed check. */
  newest: HealthCheckResult | undefined;
}

/** Caches each result, so a read between two checks needs only one call for all clusters. */
export function createCheckResultReader(): (
  client: Client,
  clusters: ReadonlySet<string>,
) => Promise<Map<string, Checks>> {
  const read = new Map<string, { runId: string; result: HealthCheckResult }>();
  const newestOf = async (client: Client, cluster: string, runs: CheckRef[]) => {
    for (const run of runs) {
      const known = read.get(cluster);
      if (known?.runId === run.runId) break;
      const result = await readCheckResult(client, client.options.namespace, run).catch(() => undefined);
      if (!result) continue;
      read.set(cluster, { runId: run.runId, result });
      break;
    }
    return read.get(cluster)?.result;
  };
  return async (client, clusters) => {
    const ours = [...(await listScheduledChecks(client))].filter(([cluster]) => clusters.has(cluster));
    const found = pLimit(CONCURRENT_READS).map(ours, async ([cluster, { schedule, scheduled }]) => {
      const everyMs = schedule.paused ? 0 : schedule.everyMs;
      return [
        cluster,
        { everyMs, hasStarted: scheduled.length > 0, newest: await newestOf(client, cluster, scheduled) },
      ] as const;
    });
    return new Map(await found);
  };
}
