import pLimit from 'p-limit';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { wasNotInspected } from '../../../domain/cluster/cost.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import {
  type HealthCheckResult,
  type HealthyCheck,
  pauseWorkflowId,
  recoveryWorkflowId,
} from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import {
  type ClusterChecks,
  type Gateway,
  MAX_ASKED_ONE_BY_ONE,
  type MissingWorkers,
} from '../../gateway.ts';
import { type ClusterStatus, readRun } from './cluster.ts';

export interface Fleet {
  clusters: ClusterStatus[];
  /** Reasons why some data could not be read. */
  missing: string[];
  workers: MissingWorkers;
}

const CLUSTER_CONCURRENCY = 16;
const TIMEOUT_MS = 20_000;

/**
 * Reads the clusters in the inventory, plus those with an open recovery or a schedule. This takes at most a
 * few calls per cluster, regardless of how many health checks have run. With `brief`, a healthy cluster in a
 * large fleet takes no calls, because the details of its check and its closed recovery are omitted.
 */
export async function readFleet(
  gateway: Gateway,
  known: readonly string[],
  { brief }: { brief?: boolean } = {},
): Promise<Fleet> {
  const reader = createPartialReader(TIMEOUT_MS);
  // Start the requests that involve workers now, while Temporal is still listing the schedules and checks.
  const asking = gateway.missingWorkers([]);
  const servingKnown = gateway.missingWorkers(known);
  const listing = Promise.all([
    readOpenRuns(gateway, reader, asking),
    reader.attempt(() => gateway.checks()),
  ]);
  const size = known.length > 0 ? known.length : ((await listing)[1]?.size ?? 0);
  const isLarge = size > MAX_ASKED_ONE_BY_ONE;
  const [[open, checks = new Map<string, ClusterChecks>()], ids, healthy] = await Promise.all([
    listing,
    // These two only save calls, so the result is complete without them.
    isLarge ? gateway.retainedWorkflowIds().catch(() => undefined) : undefined,
    isLarge && brief ? gateway.healthyChecks(size).catch(() => undefined) : undefined,
  ]);
  const openRuns = new Map(open);
  const scheduled = [...checks].flatMap(([cluster, { schedule }]) => (schedule ? [cluster] : []));
  const names = new Set([...known, ...openRuns.keys(), ...scheduled]);
  const mayExist = (workflowId: string) => ids?.has(workflowId) ?? true;
  const serving = names.size === known.length ? servingKnown : gateway.missingWorkers([...names]);
  const forWorkflows = await asking;
  const clusters = await pLimit(CLUSTER_CONCURRENCY).map(names, (cluster) => {
    const listed = { open: openRuns.get(cluster), checks: checks.get(cluster) };
    const passed = open && latestIfHealthy(listed.checks, healthy);
    return readCluster(gateway, reader, cluster, {
      ...listed,
      passed,
      workers: forWorkflows,
      mayBePaused: mayExist(pauseWorkflowId(cluster)),
      needsLastRun: !passed && mayExist(recoveryWorkflowId(cluster)),
    });
  });
  const workers = await markUnserved(gateway, await serving, clusters, checks);
  return { clusters, missing: reader.missing(), workers };
}

/** Lists the open runs by cluster, and starts to read their states. */
async function readOpenRuns(gateway: Gateway, reader: PartialReader, asking: Promise<MissingWorkers>) {
  const [runs, workers] = await Promise.all([reader.attempt(() => gateway.openRuns()), asking]);
  const limit = pLimit(CLUSTER_CONCURRENCY);
  return runs?.map((run) => [run.cluster, limit(() => readRun(gateway, run, workers))] as const);
}

/** Sets `noWorker` on each cluster whose task queue has no worker, and returns those clusters. */
async function markUnserved(
  gateway: Gateway,
  { isPartial, ...workers }: MissingWorkers,
  clusters: ClusterStatus[],
  checks: Map<string, ClusterChecks>,
): Promise<MissingWorkers> {
  const more = isPartial ? (await gateway.missingWorkers(overdue(clusters, checks))).clusters : [];
  const unserved = new Set([...workers.clusters, ...more]);
  for (const status of clusters) if (unserved.has(status.cluster)) status.noWorker = true;
  return { ...workers, clusters: [...unserved] };
}

/**
 * Returns the clusters whose latest check has no result, oldest first. Checking a task queue takes one call,
 * so a large fleet checks only the queues of these clusters.
 */
function overdue(clusters: ClusterStatus[], checks: Map<string, ClusterChecks>): string[] {
  const startOf = (cluster: string) => Date.parse(checks.get(cluster)?.lastAt ?? '') || 0;
  return clusters
    .filter(
      ({ cluster, look }) =>
        (look && wasNotInspected(look)) || startOf(cluster) > (look ? Date.parse(look.at) : 0),
    )
    .map(({ cluster }) => cluster)
    .sort((one, other) => startOf(one) - startOf(other))
    .slice(0, MAX_ASKED_ONE_BY_ONE);
}

function latestIfHealthy(
  checks: ClusterChecks | undefined,
  healthy: Map<string, HealthyCheck> | undefined,
): HealthCheckResult | undefined {
  const check = healthy?.get(checks?.scheduled[0]?.runId ?? '');
  if (!check || Date.parse(checks?.diagnosedAt ?? '') >= Date.parse(check.at)) return undefined;
  return { ...check, healthy: true, findings: [] };
}

/** The data about one cluster that comes from the fleet-wide lists. */
interface Listed {
  open: ReturnType<typeof readRun> | undefined;
  checks: ClusterChecks | undefined;
  /** The latest check, if it is known to have found no fault. */
  passed: HealthCheckResult | undefined;
  workers: MissingWorkers;
  mayBePaused: boolean;
  needsLastRun: boolean;
}

async function readCluster(
  gateway: Gateway,
  reader: PartialReader,
  cluster: string,
  { open, checks, passed, workers, mayBePaused, needsLastRun }: Listed,
): Promise<ClusterStatus> {
  const [pause, run, lastCheck] = await Promise.all([
    mayBePaused ? readPause(gateway, reader, cluster) : neverPaused,
    open ??
      (needsLastRun
        ? reader.attempt(() => gateway.newestRun(cluster)).then((last) => readRun(gateway, last, workers))
        : undefined),
    passed ?? (checks && reader.attempt(() => gateway.latestCheckResult(checks))),
  ]);
  return {
    cluster,
    brake: pause,
    ...run,
    ...ifDefined({ look: lastCheck, schedule: checks?.schedule }),
  };
}

async function readPause(gateway: Gateway, reader: PartialReader, cluster: string): Promise<PauseReading> {
  return (await reader.attempt(() => gateway.pauses.read(cluster))) ?? unread;
}

const neverPaused: PauseReading = { state: 'off' };
const unread: PauseReading = { state: 'unknown', because: 'Temporal did not respond' };

/** Runs concurrent reads that may fail individually, and collects the reasons for the failures. */
interface PartialReader {
  /** Returns undefined if the read fails or the deadline has passed. */
  attempt<T>(read: () => Promise<T>): Promise<T | undefined>;
  /** The distinct failure reasons. Throws if every read failed. */
  missing(): string[];
}

function createPartialReader(withinMs: number): PartialReader {
  const until = performance.now() + withinMs;
  const failures: Error[] = [];
  let successes = 0;
  return {
    async attempt(read) {
      try {
        if (performance.now() > until)
          throw failure('TimedOut', {
            what: `Temporal did not respond to all requests within ${withinMs / 1000} s.`,
          });
        const result = await read();
        successes += 1;
        return result;
      } catch (error) {
        failures.push(error instanceof Error ? error : new Error(String(error)));
        return undefined;
      }
    },
    missing() {
      const [first] = failures;
      if (first && successes === 0) throw first;
      return [...new Set(failures.map(({ message }) => message))];
    },
  };
}
