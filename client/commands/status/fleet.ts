import pLimit from 'p-limit';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { brakeWorkflowId, type HealthCheckResult, recoveryWorkflowId } from '../../../workflows/messages.ts';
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
/** Asking about each cluster is never stale, but takes two more calls for each. */
const MAX_ASKED_ONE_BY_ONE = 50;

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
  const ids =
    names.size > MAX_ASKED_ONE_BY_ONE ? await gateway.retainedWorkflowIds().catch(() => {}) : undefined;
  const openRuns = new Map(open.map((run) => [run.cluster, run]));
  const clusters = await pLimit(CLUSTER_CONCURRENCY).map(names, (cluster) =>
    readCluster(gateway, reader, cluster, {
      open: openRuns.get(cluster),
      checks: checks.get(cluster),
      mayExist: (workflowId) => ids?.has(workflowId) ?? true,
    }),
  );
  return { clusters, missing: reader.missing() };
}

/** What the lists of the whole fleet say about a cluster. */
interface Listed {
  open: RunSummary | undefined;
  checks: ClusterChecks | undefined;
  mayExist: (workflowId: string) => boolean;
}

async function readCluster(
  gateway: Gateway,
  reader: PartialReader,
  cluster: string,
  { open, checks, mayExist }: Listed,
): Promise<ClusterStatus> {
  const [brake = unread, run, look] = await Promise.all([
    mayExist(brakeWorkflowId(cluster)) ? reader.attempt(() => gateway.brake.read(cluster)) : neverPaused,
    open ??
      (mayExist(recoveryWorkflowId(cluster)) ? reader.attempt(() => gateway.newestRun(cluster)) : undefined),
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

const neverPaused: PauseReading = { state: 'off' };
const unread: PauseReading = { state: 'unknown', because: 'Temporal did not respond' };
