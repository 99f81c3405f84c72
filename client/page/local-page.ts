import type { Inventory } from '../../worker/config/inventory.ts';
import type { Logger } from '../../worker/logger.ts';
import { failure } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { openGateway } from '../temporal/gateway.ts';
import type { Api } from '../triggers/api.ts';
import { startLoopbackServer } from '../triggers/server.ts';
import { hostUser } from '../user-name.ts';
import { approvalPage } from './page.ts';

export interface LocalPage extends AsyncDisposable {
  /** `http://localhost:8234`. Browsers offer passkeys without HTTPS for this name only. */
  url: string;
}

export interface LocalPageOptions {
  inventory: Inventory;
  /** The dev server, once it has started. */
  temporal: Promise<{ address: string; uiUrl: string }>;
  /** 0 chooses a free port. */
  port: number;
  env: NodeJS.ProcessEnv;
  log: Logger;
}

/**
 * Serves the approval page without a sign-in, next to a dev server, which has no access control either. The worker in
 * this process links to it in notifications, and accepts passkeys that are used on it.
 */
export async function startLocalPage(options: LocalPageOptions): Promise<LocalPage> {
  const { inventory, temporal, port, env, log } = options;
  let gateway: Promise<Gateway> | undefined;
  let server: Awaited<typeof temporal> | undefined;
  void temporal.then((started) => (server = started));
  // Fail instead of waiting. If the server never starts, a waiting request would keep the page from shutting
  // down.
  const open = async () => {
    if (!server) throw failure('TemporalUnreachable', { what: 'The dev server is still starting.' });
    return openGateway({ address: server.address, env: { ...env, CPR_WEB_UI: server.uiUrl } });
  };
  const connect = () =>
    (gateway ??= open().catch((error: unknown) => {
      gateway = undefined;
      throw error;
    }));
  // The page needs its own address, which is known only once the server listens.
  const apis: Api[] = [];
  const http = await startLoopbackServer({ apis, clusters: inventory.clusters, connect, log }, port);
  const url = `http://localhost:${http.port}`;
  const page = approvalPage(
    { inventory, origin: new URL(url), localUser: hostUser(env), now: Date.now },
    log,
  );
  apis.push({ ...page, owns: () => true });
  process.env['CPR_APPROVAL_PAGE'] = url;
  return {
    url,
    async [Symbol.asyncDispose]() {
      delete process.env['CPR_APPROVAL_PAGE'];
      await http.stop();
      await (await gateway?.catch(() => undefined))?.close();
    },
  };
}
