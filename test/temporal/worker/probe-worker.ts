import { createLogger } from '../../../worker/logger.ts';
import { runWorker } from '../../../worker/process.ts';
import { testInventory } from '../support/workers.ts';
import { probeActivities } from './probe-activities.ts';

/** The real worker with the probe's activities: `probe-worker.ts JOURNAL RELEASE`. PROBE_BUNDLE sets the bundle. */
const [journal = '', release = ''] = process.argv.slice(2);
const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());
await runWorker({
  inventory: testInventory(),
  activities: probeActivities({ journal, release }),
  logger: createLogger(),
  signal: stopping.signal,
  shutdownGraceMs: 0,
  ...(process.env['PROBE_BUNDLE'] ? { bundle: { codePath: process.env['PROBE_BUNDLE'] } } : {}),
});
