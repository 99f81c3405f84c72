import { setTimeout as sleep } from 'node:timers/promises';
import { readOwnToken } from '../../activities/connections/api/own-token.ts';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { failureTypeOf, messageOf } from '../../activities/failure.ts';
import type { OwnToken } from '../../domain/cluster/own-token.ts';
import { type Inventory, realClusters } from '../config/inventory.ts';
import type { Logger } from '../logger.ts';
import { renewToken } from './renew-token.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

interface RenewalOptions {
  inventory: Inventory;
  /** Defaults to all clusters. */
  clusters?: readonly string[] | undefined;
  logger: Pick<Logger, 'info' | 'warn'>;
  signal: AbortSignal;
}

/**
 * Renews this worker's cluster tokens immediately and then about hourly, until the signal aborts. Never throws:
 * failures are logged as warnings, and the health check reports them in time.
 */
export async function keepTokensRenewed(options: RenewalOptions): Promise<void> {
  const { inventory, clusters, signal } = options;
  const served = Object.values(realClusters(inventory)).filter(
    ({ name }) => !clusters?.length || clusters.includes(name),
  );
  const warned = new Map<string, Set<string>>();
  while (!signal.aborted) {
    const lifetimes: number[] = [];
    for (const cluster of served) {
      const token = await renewOrWarn(cluster, options, warned);
      if (token) lifetimes.push(Date.parse(token.until) - Date.parse(token.from));
    }
    // Frequent enough for the shortest-lived token, with jitter because many workers may start together.
    const pause = Math.max(MINUTE_MS, Math.min(HOUR_MS, ...lifetimes.map((life) => life / 12)));
    await sleep(pause * (0.75 + Math.random() / 2), undefined, { signal, ref: false }).catch(() => {});
  }
}

/** Warns once per error kind until a renewal succeeds. */
async function renewOrWarn(
  { name, api }: ClusterConnection,
  { logger, signal }: RenewalOptions,
  warned: Map<string, Set<string>>,
): Promise<OwnToken | undefined> {
  try {
    const done = await renewToken(api, signal);
    if (!done) return undefined;
    if (done.renewed) {
      warned.delete(name);
      logger.info({ cluster: name, until: done.token.until }, 'service account token renewed');
    }
    return done.token;
  } catch (error) {
    const token = await readOwnToken(api);
    const kind = failureTypeOf(error) ?? (error as NodeJS.ErrnoException).code ?? 'other';
    const before = warned.get(name) ?? new Set();
    if (!signal.aborted && !before.has(kind)) {
      const end = token ? ` The token expires at ${token.until}.` : '';
      logger.warn(
        { cluster: name },
        `Could not renew the cpr service account token for ${name}: ${messageOf(error)}.${end} ${adviceOn(kind, name)}`,
      );
    }
    warned.set(name, before.add(kind));
    return token;
  }
}

function adviceOn(kind: string, cluster: string): string {
  if (kind === 'ApiUnreachable') return 'Renewal is retried every hour.';
  if (kind === 'ApiForbidden')
    return `Apply deploy/rbac/05-own-token.yaml; if the token is no longer accepted, run \`cpr setup ${cluster}\`.`;
  if (['EACCES', 'EPERM', 'EROFS', 'EBUSY'].includes(kind))
    return `Give the worker write access to the kubeconfig and its directory, or renew the token manually.`;
  return `Run \`cpr setup ${cluster}\` to create a new token.`;
}
