import { silentProgress } from '../../../lib/progress.ts';
import { abortOnInterrupt } from '../../../scripts/interrupt.ts';
import { describeDev, runDev } from '../../../worker/local-server/dev.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { createLogger } from '../../../worker/logger.ts';
import { testInventory } from '../support/workers.ts';
import { probeActivities } from '../worker/probe-activities.ts';

/** `cpr dev` without the command line: `dev-child.ts DATABASE`. */
const [dbFile = ''] = process.argv.slice(2);
const [grpc = 0, ui = 0] = await freePorts(2);
await runDev({
  inventory: testInventory(),
  activities: probeActivities({ journal: '/dev/null', release: '/' }),
  progress: silentProgress(),
  logger: createLogger(),
  dbFile,
  ports: { grpc, ui },
  signal: abortOnInterrupt(),
  onReady: (dev) => console.log(describeDev(dev)),
});
