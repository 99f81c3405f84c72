import { getClient } from '@temporalio/activity';
import { listKnown } from '../domain/did-you-mean.ts';
import type { ClusterCheck } from '../workflows/engine/request.ts';
import { clusterQueue } from '../workflows/messages.ts';
import type { Inventory } from './config/inventory.ts';
import { queueTypes } from './temporal/pollers.ts';

/**
 * Creates the activity `checkClusterKnown`, which returns why a name cannot be a cluster. The cluster may be in another
 * worker's inventory, so its task queue is checked too.
 */
export function createClusterCheck({ clusters }: Inventory): ClusterCheck['checkClusterKnown'] {
  return async ({ cluster }) => {
    if (Object.hasOwn(clusters, cluster)) return {};
    const { workflowService, options } = getClient();
    const { pollers } = await workflowService.describeTaskQueue({
      namespace: options.namespace,
      taskQueue: { name: clusterQueue(cluster) },
      taskQueueType: queueTypes.activity,
    });
    if (pollers.length > 0) return {};
    const known = listKnown('clusters', cluster, Object.keys(clusters));
    return { unknown: `The inventory has no cluster named ${cluster}, and no worker serves one. ${known}` };
  };
}
