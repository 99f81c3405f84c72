import pLimit from 'p-limit';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import type { RunState } from '../../../domain/run/run.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { ClusterChecks, Gateway, RunSummary } from '../../gateway.ts';
import { stateOf } from '../../runs/find-run.ts';
import { createPartialReader, type PartialReader } from './partial-reader.ts';

/** The status of one cluster, as recorded in Temporal. */
export interface ClusterStatus {
  cluster: string;
  brake: PauseReading;
  /** The latest recovery. */
  run?: RunSummary;
  state?: RunState;
  /** The latest health check that has a result. */
  look?: HealthCheckResult;
  schedule?: ClusterChecks['schedule'];
}

export interface Fleet {
  clusters: ClusterStatus[];
  /** Reasons why some data could not be read. */
  missing: string[];
}

const CLUSTER_CONCURRENCY = 16;
const TIMEOUT_MS = 20_000;

/**
 * Reads the clusters in the inventory, plus those with an open recovery or a schedule. Takes a few calls per cluster,
 * regardless of how many health checks have run.
 */
export async function readFleet(gateway: Gateway, known: readonly string[]): Promise<Fleet> {
  const reader = createPartialReader(TIMEOUT_MS);
  const [open = [], checks = new Map<string, ClusterChecks>()] = await Promise.all([
    reader.attempt(() => gateway.openRuns()),
    reader.attempt(() => gateway.checks()),
  ]);
  const scheduled = [...checks].flatMap(([cluster, { schedule }]) => (schedule ? [cluster] : []));
  const names = new Set([...known, ...open.map((run) => run.cluster), ...scheduled]);
  const clusters = await pLimit(CLUSTER_CONCURRENCY).map(names, (cluster) => {
    const run = open.find((each) => each.cluster === cluster);
    return readCluster(gateway, reader, cluster, run, checks.get(cluster));
  });
  return { clusters, missing: reader.missing() };
}

async function readCluster(
  gateway: Gateway,
  reader: PartialReader,
  cluster: string,
  open: RunSummary | undefined,
  checks: ClusterChecks | undefined,
): Promise<ClusterStatus> {
  const [brake = unread, run, look] = await Promise.all([
    reader.attempt(() => gateway.brake.read(cluster)),
    open ?? reader.attempt(() => gateway.newestRun(cluster)),
    checks && reader.attempt(() => gateway.latestCheckResult(checks)),
  ]);
  // Without a worker the run's details are unavailable; its status line reports that.
  const state = run && (await stateOf(gateway, run).catch(() => undefined));
  return {
    cluster,
    brake,
    ...(run ? { run } : {}),
    ...(state ? { state } : {}),
    ...(look ? { look } : {}),
    ...(checks?.schedule ? { schedule: checks.schedule } : {}),
  };
}

const unread: PauseReading = { state: 'unknown', because: 'Temporal did not respond' };
