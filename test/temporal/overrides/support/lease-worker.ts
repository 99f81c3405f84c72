import { createActivities } from '../../../../worker/activities.ts';
import { loadInventory } from '../../../../worker/config/inventory.ts';
import { createLogger } from '../../../../worker/logger.ts';
import { runWorker } from '../../../../worker/process.ts';

/** The real worker and activities with the workflows of another bundle. Arguments: INVENTORY BUNDLE. */
const [file = '', codePath = ''] = process.argv.slice(2);
const inventory = await loadInventory(file);
await runWorker({
  inventory,
  // The fake cluster has no masters to lock.
  activities: createActivities(inventory, { beforeChange: async () => {} }),
  logger: createLogger(),
  bundle: { codePath },
  signal: new AbortController().signal,
  shutdownGraceMs: 0,
});
