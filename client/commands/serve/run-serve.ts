import { once } from 'node:events';
import { ifDefined } from '../../../domain/if-defined.ts';
import { shortListOf } from '../../../domain/text.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { listenAddress } from '../../../worker/config/schema/site-schema.ts';
import { createLogger, type Logger } from '../../../worker/logger.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { alertsApi } from '../../triggers/alerts/alerts-api.ts';
import type { Api } from '../../triggers/api.ts';
import { azureApi } from '../../triggers/azure/api.ts';
import { healthApi } from '../../triggers/health-api.ts';
import { recoveriesApi } from '../../triggers/recoveries/recoveries-api.ts';
import { startServer } from '../../triggers/server.ts';

/** In routing order: the first match handles the request. */
const apis: readonly Api[] = [alertsApi, azureApi, recoveriesApi];

export async function runServe(context: Context, { listen }: { listen?: string }): Promise<void> {
  const { io } = context;
  if (listen !== undefined && !listenAddress.safeParse(listen).success)
    throw failure('BadUsage', {
      what: `Invalid --listen value '${listen}': expected IP:PORT.`,
      next: 'Use an address of this machine, such as 127.0.0.1:8443.',
    });
  const inventory = await requireInventory(context);
  const { file, triggers, clusters, approvalPage, runbooks = [] } = inventory;
  if (!triggers)
    throw failure('BadConfiguration', {
      what: `${file} has no \`triggers\` section, so the server has no address, certificate or callers.`,
      next: 'See `cpr explain triggers` to configure it.',
    });
  const log = createLogger();
  const server = await startServer({
    triggers: { ...triggers, ...ifDefined({ listen }) },
    apis: [healthApi(), ...apis, ...(await pageApi(inventory, log))],
    clusters,
    hasCustomRunbooks: runbooks.length > 0,
    connect: () => context.connect(),
    log,
  });
  const callers = Object.keys(triggers.callers);
  log.info(
    { port: server.port, socket: triggers.socket, inventory: file, callers, approvalPage: approvalPage?.url },
    'server ready',
  );
  if (!io.signal.aborted) await once(io.signal, 'abort');
  await server.stop();
  log.info('server stopped');
}

/**
 * The page always requires sign-in, because behind a proxy even a loopback address is reachable from
 * anywhere.
 */
async function pageApi(inventory: Inventory, log: Logger): Promise<Api[]> {
  const { url, users } = inventory.approvalPage ?? {};
  if (url === undefined) return [];
  const hidden = Object.values(inventory.clusters).flatMap(({ name, approvers }) =>
    (approvers ?? users) ? [] : name,
  );
  if (hidden.length > 0)
    log.warn(
      `Nobody can see ${shortListOf(hidden)} on the approval page: set approvalPage.users for clusters without approvers.`,
    );
  const { approvalPage } = await import('../../page/page.ts');
  return [approvalPage({ inventory, origin: new URL(url), now: Date.now }, log)];
}
