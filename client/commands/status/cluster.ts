import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { RunState } from '../../../domain/run/run.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { ClusterChecks, Gateway, MissingWorkers, RunSummary } from '../../gateway.ts';
import { stateOf } from '../../runs/find-run.ts';

/** The status of one cluster, as recorded in Temporal. */
export interface ClusterStatus {
  cluster: string;
  brake: PauseReading;
  /** The latest recovery. */
  run?: RunSummary;
  state?: RunState;
  /** Instead of `state`, if no worker responds. */
  storedState?: RunState;
  /** The latest health check that has a result, or the recovery's final check if that is newer. */
  look?: HealthCheckResult;
  schedule?: ClusterChecks['schedule'];
  /** No worker is running for the workflows, or for the cluster's task queue. */
  noWorker?: true;
}

export type LatestCheck = Pick<ClusterStatus, 'look' | 'schedule'>;

export async function readLatestCheck(gateway: Gateway, cluster: string): Promise<LatestCheck> {
  const checks = (await gateway.checks(cluster)).get(cluster);
  const lastCheck = checks && (await gateway.latestCheckResult(checks));
  return { ...(lastCheck && { look: lastCheck }), ...(checks?.schedule && { schedule: checks.schedule }) };
}

/** Without a worker, asking an open run for its state would only wait for the timeout. */
export async function readRun(
  gateway: Gateway,
  run: RunSummary | undefined,
  { workflows }: MissingWorkers,
): Promise<Pick<ClusterStatus, 'run' | 'state' | 'storedState'>> {
  if (!run) return {};
  const isOpen = run.status === 'RUNNING';
  // A busy worker can miss the deadline too, so a failure does not set `noWorker`.
  const state = workflows && isOpen ? undefined : await stateOf(gateway, run).catch(() => undefined);
  const storedState = isOpen && !state ? await gateway.storedState(run).catch(() => undefined) : undefined;
  return { run, ...ifDefined({ state, storedState }) };
}
