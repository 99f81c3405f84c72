import { parseArgs } from 'node:util';
import type { Activities } from '../../../activities/contract.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';
import { isMutating } from '../../support/mutating-activities.ts';

/** The product's worker, except that each mutating activity runs twice, as if its first result had been lost. */
const { values } = parseArgs({ options: { config: { type: 'string' } } });
const inventory = await loadInventory(values.config!);
const logger = createLogger();

function twice(name: string, activity: (input: never) => Promise<unknown>) {
  return async (input: never) => {
    await activity(input);
    const result = await activity(input);
    logger.info({ repeated: name }, 'repeated');
    return result;
  };
}

const entries = Object.entries(createActivities(inventory)).map(([name, activity]) => [
  name,
  isMutating(name) ? twice(name, activity) : activity,
]);
const activities = Object.fromEntries(entries) as Activities;
await runWorker({ inventory, activities, logger, signal: new AbortController().signal });
