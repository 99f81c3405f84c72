import { parseArgs } from 'node:util';
import { loadInventory } from '../../worker/config/inventory.ts';
import { createLogger } from '../../worker/logger.ts';
import { runWorker } from '../../worker/process.ts';
import { createActivities } from './bugs.ts';

/** The product's worker, with the bug in SEEDED_BUG. */
const { values } = parseArgs({ options: { config: { type: 'string' } } });
const inventory = await loadInventory(values.config!);
const activities = createActivities(inventory);
await runWorker({ inventory, activities, logger: createLogger(), signal: new AbortController().signal });
