import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Agent, type RequestOptions } from 'node:https';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { createSecureContext } from 'node:tls';
import type * as ClientNode from '@kubernetes/client-node';
import { decodeTextFile } from '../../../domain/text-file.ts';
import { failure, messageOf } from '../../common/failure.ts';

const MAX_CONNECTIONS = 8;

/** One server from a kubeconfig, in the form that node:https needs. */
export interface ApiTarget {
  /** `https://api.prod-eu-1.example:6443` */
  server: string;
  /** CAs, client certificate, token headers and `tls-server-name`. */
  tls: RequestOptions;
  agent: Agent;
  /** Closes the connections, unless they are kept for the next observation. */
  close: () => void;
}

const require = createRequire(import.meta.url);

/** Loading it takes over a second, and a rescue never needs it. */
export function loadClientNode(): typeof ClientNode {
  return require('@kubernetes/client-node') as typeof ClientNode;
}

/** Also accepts UTF-16, which `oc config view --raw > file` writes in PowerShell. */
export function loadKubeconfig(path: string, context?: string): ClientNode.KubeConfig {
  const { KubeConfig } = loadClientNode();
  const config = new KubeConfig();
  config.loadFromString(decodeTextFile(readFileSync(path)));
  config.makePathsAbsolute(dirname(path));
  if (context === undefined) return config;
  if (!config.getContextObject(context)) throw new Error(`context ${context} not found`);
  config.setCurrentContext(context);
  return config;
}

/**
 * Reread for each activity, because a worker runs for weeks and kubeconfig tokens are rotated. `keep`: reuse the
 * previous observation's connections if the kubeconfig is unchanged.
 */
export async function readKubeconfig(
  kubeconfig: string,
  { context, keep = false }: { context?: string | undefined; keep?: boolean | undefined } = {},
): Promise<ApiTarget> {
  try {
    const config = loadKubeconfig(kubeconfig, context);
    const cluster = config.getCurrentCluster();
    const server = cluster?.server;
    if (!server) throw new Error('the current context has no cluster');
    if (!server.startsWith('https://')) throw new Error(`server ${server} is not an HTTPS URL`);
    rejectPlaceholders(config);
    const tls: RequestOptions = {};
    await applyCredentials(config, tls);
    if (!(tls.agent instanceof Agent)) throw new Error('unsupported type of proxy-url');
    // An observation makes two dozen concurrent calls. A TLS handshake for each would cost more than the calls.
    tls.agent.options.keepAlive = true;
    Object.assign(tls.agent, { keepAlive: true, maxSockets: MAX_CONNECTIONS });
    const { agent } = tls;
    const target = { server: server.replace(/\/+$/, ''), tls };
    if (!keep) return { ...target, agent, close: () => agent.destroy() };
    const same = createHash('sha256')
      .update(JSON.stringify([cluster, agent.options]))
      .digest('hex');
    return { ...target, agent: keptAgent(`${kubeconfig} ${context}`, same, agent), close: () => {} };
  } catch (error) {
    throw failure('ApiUnreachable', `kubeconfig ${kubeconfig}: ${messageOf(error)}`);
  }
}

/** What `kubectl config view` prints in place of certificates, keys and tokens, unless it is given `--raw`. */
const placeholders = new Set(['DATA+OMITTED', 'REDACTED']);

/** The TLS error that a placeholder causes would look like a fault of the cluster or of Node.js. */
function rejectPlaceholders(config: ClientNode.KubeConfig): void {
  const user = config.getCurrentUser();
  const values = [config.getCurrentCluster()?.caData, user?.certData, user?.keyData, user?.token];
  const placeholder = values.find((value) => placeholders.has(value ?? ''));
  if (placeholder !== undefined)
    throw new Error(
      `it contains ${placeholder} in place of a certificate or credential. Export it again with \`kubectl config view --raw\``,
    );
}

/** Runs the credential plugin, if there is one, and names it if it fails. */
async function applyCredentials(config: ClientNode.KubeConfig, tls: RequestOptions): Promise<void> {
  const { command } = (config.getCurrentUser()?.exec ?? {}) as { command?: string };
  try {
    await config.applyToHTTPSOptions(tls);
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    // A file that cannot be opened is a certificate or a key, not the plugin.
    if (command === undefined || syscall === 'open') throw error;
    const problem = code === 'ENOENT' ? 'is not installed or not on the PATH' : `failed: ${messageOf(error)}`;
    throw new Error(`its credential plugin \`${command}\` ${problem}`, { cause: error });
  }
}

/** A connection that is idle for longer may have died silently, which costs more than a new handshake. */
const KEPT_MS = 5000;
/** A load balancer sends only new connections to an API server that has restarted, so old ones would hide its faults. */
const MAX_AGE_MS = 30_000;
const kept = new Map<string, { same: string; agent: Agent; since: number }>();

/** Reuses the previous observation's agent if possible. The token is not part of a connection and may differ. */
function keptAgent(name: string, same: string, fresh: Agent): Agent {
  const found = kept.get(name);
  const last = found?.same === same ? found : undefined;
  if (last && Date.now() - last.since < MAX_AGE_MS) return last.agent;
  fresh.options.timeout = KEPT_MS;
  // Otherwise each connection parses the CAs and the client's key again.
  fresh.options.secureContext = last?.agent.options.secureContext ?? createSecureContext(fresh.options);
  kept.set(name, { same, agent: fresh, since: Date.now() });
  return fresh;
}
