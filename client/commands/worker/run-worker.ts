import { createActivities } from '../../../worker/activities.ts';
import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';
import type { Context } from '../../context.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';

export interface ServeOptions {
  cluster?: string[];
  taskQueue?: string[];
  metrics?: string;
}

/** Equivalent to `npm run worker`, with command-line options. */
export async function serveInventory(
  { io, options }: Context,
  { cluster, taskQueue, metrics }: ServeOptions,
): Promise<void> {
  const { profile, address } = options;
  const inventory = await requireInventory({ io, options });
  await runWorker({
    inventory,
    activities: createActivities(inventory),
    logger: createLogger(),
    profile,
    env: address === undefined ? io.env : { ...io.env, TEMPORAL_ADDRESS: address },
    clusters: cluster,
    taskQueues: taskQueue,
    metrics,
    signal: io.signal,
  });
}
