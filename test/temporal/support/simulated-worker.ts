import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { Context } from '@temporalio/activity';
import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';
import { simulate } from '../../activities/simulator/simulator.ts';
import type { TestCluster } from '../../activities/simulator/state.ts';
import { temporalActivities } from './temporal-activities.ts';
import { testInventory } from './workers.ts';

/**
 * The real worker on a simulated cluster that is stored in a file, so that its state outlives this process:
 * `simulated-worker.ts FILE [ACTIVITY before|after]`. With the optional arguments, the first call of that activity
 * hangs just before or after its effect, logs that, and waits to be killed.
 */
const [file = '', heldActivity = '', heldAt = ''] = process.argv.slice(2);
const cluster = JSON.parse(readFileSync(file, 'utf8')) as TestCluster;
const simulator = simulate(cluster);
const logger = createLogger();

for (const name of Object.keys(simulator.activities) as (keyof typeof simulator.activities)[]) {
  simulator.intercept(name, async (perform) => {
    if (name === heldActivity && heldAt === 'before') await hold(name);
    const reply = await perform();
    writeFileSync(`${file}.new`, JSON.stringify(cluster));
    renameSync(`${file}.new`, file);
    if (name === heldActivity && heldAt === 'after') await hold(name);
    return reply;
  });
}

await runWorker({
  inventory: testInventory([cluster.name]),
  activities: { ...simulator.activities, ...temporalActivities },
  logger,
  signal: new AbortController().signal,
  shutdownGraceMs: 0,
});

async function hold(name: string): Promise<never> {
  logger.info({ held: name }, 'held');
  const { heartbeat } = Context.current();
  return new Promise(() => setInterval(() => heartbeat(), 500));
}
