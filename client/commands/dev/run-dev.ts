import { join } from 'node:path';
import { cacheDirectory } from '../../../lib/files.ts';
import { createActivities } from '../../../worker/activities.ts';
import { describeDev, type DevServerInfo, runDev } from '../../../worker/local-server/dev.ts';
import { isFree, type RequestedPorts } from '../../../worker/local-server/ports.ts';
import { createLogger } from '../../../worker/logger.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { startLocalPage } from '../../page/local-page.ts';
import { printItem, printNote } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';

export interface DevOptions {
  port?: number;
  uiPort?: number;
  pagePort?: number;
}

/** Next to the Web UI's default port. */
const DEFAULT_PAGE_PORT = 8234;

/** Runs until Ctrl-C. The worker logs to a file to keep the terminal readable. */
export async function dev(context: Context, options: DevOptions): Promise<void> {
  const { io } = context;
  const { address: named } = context.options;
  const ports = requestedPorts(options, named);
  if (named !== undefined && loopbackPort(named) === undefined)
    printNote(context, 'Ignoring --address: a dev server listens only on 127.0.0.1. Use --port.');
  const inventory = await requireInventory(context);
  const workerLog = join(cacheDirectory(io.env), 'temporal', 'worker.log');
  const logger = createLogger({ destination: workerLog });
  const ready = Promise.withResolvers<DevServerInfo>();
  const port = options.pagePort ?? (await defaultPagePort(ports));
  await using page = await startLocalPage({
    inventory,
    temporal: ready.promise,
    port,
    env: io.env,
    log: logger,
  });
  const running = runDev({
    inventory,
    activities: createActivities(inventory),
    progress: progressOf(context),
    logger,
    ports,
    signal: io.signal,
    onReady: (place) => {
      ready.resolve(place);
      const { address, uiUrl } = place;
      // Used for the links in notifications.
      process.env['CPR_WEB_UI'] ??= uiUrl;
      const data = { address, webUi: uiUrl, approvalPage: page.url, inventory: inventory.file, workerLog };
      void printItem(context, {
        data,
        text: () => `Approvals  ${page.url}\n${describeDev(place)}\nWorker log ${workerLog}`,
      });
    },
  });
  await running.catch((error: Error) => {
    if (io.signal.aborted) return;
    if (error.name !== 'Error') throw error;
    throw failure('DevFailed', { what: error.message, where: `worker log ${workerLog}`, cause: error });
  });
}

/** The global `--address` also sets the port, so that the same option finds the server in other commands. */
export function requestedPorts({ port, uiPort }: DevOptions, address: string | undefined): RequestedPorts {
  const grpc = loopbackPort(address) ?? port;
  if (port !== undefined && port !== grpc)
    throw failure('BadUsage', {
      what: '--port and --address name different ports.',
      next: 'Use only --port.',
    });
  if (grpc !== undefined && grpc === uiPort)
    throw failure('BadUsage', {
      what: `The server and the Web UI cannot both use port ${grpc}.`,
      next: 'Choose another --ui-port.',
    });
  return { grpc, ui: uiPort };
}

/**
 * Returns 0, which selects any free port, if the default port is in use or the user chose other ports. A
 * server with custom ports must leave the default ports free.
 */
async function defaultPagePort({ grpc, ui }: RequestedPorts): Promise<number> {
  return grpc === undefined && ui === undefined && (await isFree(DEFAULT_PAGE_PORT)) ? DEFAULT_PAGE_PORT : 0;
}

function loopbackPort(address = ''): number | undefined {
  const port = Number(/^(?:localhost|127\.0\.0\.1):(\d+)$/.exec(address)?.[1]);
  return port >= 1 && port <= 65_535 ? port : undefined;
}
