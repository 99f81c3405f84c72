import { createActivities } from '../../worker/activities.ts';
import { loadInventory } from '../../worker/config/inventory.ts';
import { createLogger } from '../../worker/logger.ts';
import { runWorker } from '../../worker/process.ts';

/** The real worker. With `BENCH_RECHECK_MS`, waiting runs recheck more often than an inventory can ask for. */
const inventory = await loadInventory(process.env['CPR_CONFIG'] ?? '');
const everyMs = Number(process.env['BENCH_RECHECK_MS']);
if (everyMs > 0)
  for (const { policy } of Object.values(inventory.clusters)) policy.reobserveEveryMs = everyMs;
const { signal } = new AbortController();
await runWorker({ inventory, activities: createActivities(inventory), logger: createLogger(), signal });
