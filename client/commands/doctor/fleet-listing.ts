import type { ClusterChecks, Gateway, TaskQueue } from '../../gateway.ts';

/**
 * The task queues and schedules of all clusters, read in a few calls. Separate requests for each cluster
 * would overload Temporal, which loads every task queue that is described and replays a workflow for every
 * schedule.
 */
export interface FleetListing {
  queues: TaskQueue[];
  checks: Map<string, ClusterChecks>;
  /** Recent checks that found no fault, by run ID. This only saves calls, so it may be incomplete. */
  healthy?: ReadonlyMap<string, unknown> | undefined;
  /** When it was read, in epoch milliseconds. Checking a fleet can take minutes. */
  at: number;
}

export async function listFleet(
  gateway: Gateway,
  clusters: readonly string[],
  now: () => number,
): Promise<FleetListing> {
  const queues = await gateway.doctor.queuesOf(clusters);
  return { queues, checks: await gateway.checks(), at: now() };
}
