import { once } from 'node:events';
import { listenAddress } from '../../../worker/config/site-schema.ts';
import { createLogger } from '../../../worker/logger.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { alertsApi } from '../../triggers/alerts/alerts-api.ts';
import type { Api } from '../../triggers/api.ts';
import { azureApi } from '../../triggers/azure/api.ts';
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
  const { file, triggers, clusters } = await requireInventory(context);
  if (!triggers)
    throw failure('BadConfiguration', {
      what: `${file} has no \`triggers\` section, so no callers are authorized.`,
      next: 'See `cpr explain triggers` to configure it.',
    });
  const log = createLogger();
  const server = await startServer({
    triggers: { ...triggers, ...(listen === undefined ? {} : { listen }) },
    apis,
    clusters,
    connect: () => context.connect(),
    log,
  });
  log.info({ port: server.port, inventory: file, callers: Object.keys(triggers.callers) }, 'server ready');
  if (!io.signal.aborted) await once(io.signal, 'abort');
  await server.stop();
  log.info('server stopped');
}
