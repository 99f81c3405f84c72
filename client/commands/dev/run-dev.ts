import { join } from 'node:path';
import { cacheDir } from '../../../lab/host/cache.ts';
import { describeDev, runDev } from '../../../lab/temporal/dev.ts';
import { createActivities } from '../../../worker/activities.ts';
import { createLogger } from '../../../worker/logger.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { printItem } from '../../terminal/output.ts';
import { progressOf } from '../lab/lab-work.ts';

/** Runs until Ctrl-C. The worker logs to a file to keep the terminal readable. */
export async function dev(context: Context): Promise<void> {
  const { io } = context;
  const inventory = await requireInventory(context);
  const workerLog = join(cacheDir(io.env), 'temporal', 'worker.log');
  const running = runDev({
    inventory,
    activities: createActivities(inventory),
    progress: progressOf(context),
    logger: createLogger({ destination: workerLog }),
    signal: io.signal,
    onReady: (place) => {
      const { address, uiUrl } = place;
      // Used for the links in notifications.
      process.env['CPR_WEB_UI'] ??= uiUrl;
      const data = { address, webUi: uiUrl, inventory: inventory.file, workerLog };
      void printItem(context, { data, text: () => `${describeDev(place)}\nWorker log ${workerLog}` });
    },
  });
  await running.catch((error: Error) => {
    if (io.signal.aborted) return;
    if (error.name !== 'Error') throw error;
    throw failure('DevFailed', { what: error.message, where: `worker log ${workerLog}`, cause: error });
  });
}
