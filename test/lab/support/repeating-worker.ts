import { parseArgs } from 'node:util';
import { Context } from '@temporalio/activity';
import type { Activities } from '../../../activities/contract.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';
import { isMutating } from '../../support/mutating-activities.ts';

/** The product's worker, except that the first result of each mutating activity is lost, so Temporal runs it again. */
const { values } = parseArgs({ options: { config: { type: 'string' } } });
const inventory = await loadInventory(values.config!);
const logger = createLogger();
const succeeded = new Set<string>();

function loseFirstResult(name: string, activity: (input: never) => Promise<unknown>) {
  return async (input: never) => {
    const result = await activity(input);
    const { workflowExecution, activityId } = Context.current().info;
    const id = `${workflowExecution?.runId}/${activityId}`;
    if (succeeded.has(id)) {
      logger.info({ repeated: name }, 'repeated');
      return result;
    }
    succeeded.add(id);
    throw new Error('the test dropped this result');
  };
}

const entries = Object.entries(createActivities(inventory)).map(([name, activity]) => [
  name,
  isMutating(name) ? loseFirstResult(name, activity) : activity,
]);
const activities = Object.fromEntries(entries) as Activities;
await runWorker({ inventory, activities, logger, signal: new AbortController().signal });
