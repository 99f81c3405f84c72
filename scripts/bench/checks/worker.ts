import { createSshTransport } from '../../../activities/connections/node/ssh-transport.ts';
import { createClusterActivities } from '../../../activities/index.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';

/** The real worker and activities with a fake `ssh`. Usage: `worker.ts ADDRESS INVENTORY SSH`. */
const [address = '', file = '', ssh = ''] = process.argv.slice(2);
const inventory = await loadInventory(file);
const clusters = realClusters(inventory);
const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());
process.once('disconnect', () => process.exit());
await runWorker({
  inventory,
  activities: {
    ...createActivities(inventory),
    ...createClusterActivities(
      (name) => clusters[name],
      (cluster) => createSshTransport(cluster, { ssh }),
    ),
  },
  logger: createLogger({ level: 'error', destination: 2 }),
  address,
  shutdownGraceMs: 0,
  signal: stopping.signal,
  onReady: () => process.send?.('ready'),
});
