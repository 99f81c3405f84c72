import { platformOf } from '../../../domain/platform/index.ts';
import type { ClusterConnection } from '../cluster.ts';
import type { NodeTransport } from '../node/transport.ts';
import type { FallbackRoute } from './failover.ts';
import { readKubeconfig } from './kubeconfig.ts';
import { clientFor, type Kubernetes, type KubernetesOptions } from './kubernetes.ts';

export function apiPortOf(master: { apiPort?: number } | undefined): number {
  return master?.apiPort ?? 6443;
}

/** How long later activities reuse a fallback route before they try the endpoint again. */
const ROUTE_CACHE_MS = 30_000;

/** An activity's access to one cluster: connection settings, the transport to its masters, and an abort signal. */
export interface ClusterAccess {
  cluster: ClusterConnection;
  transport: NodeTransport;
  signal: AbortSignal;
}

type ConnectOptions = Pick<KubernetesOptions, 'budget' | 'signal' | 'timeoutMs' | 'keep'> & {
  /** Discard a cached fallback route. */
  retryEndpoint?: boolean;
};

/** Connects to the API while `work` runs. Without a budget, only the activity's timeout limits it. */
export async function withApi<T>(
  access: {
    cluster: ClusterConnection;
    transport: Pick<NodeTransport, 'dial'>;
    signal?: AbortSignal | undefined;
  },
  work: (api: Kubernetes) => Promise<T>,
  options: Omit<ConnectOptions, 'signal'> = {},
): Promise<T> {
  using api = await connectTo(access.cluster, access.transport, { signal: access.signal, ...options });
  return await work(api);
}

/**
 * Connects to the cluster's API endpoint. If it does not respond and the transport can dial, falls back to the first
 * master in the inventory whose API server is ready. A route is kept for as long as it works.
 */
export async function connectTo(
  cluster: ClusterConnection,
  { dial }: Pick<NodeTransport, 'dial'>,
  options: ConnectOptions,
): Promise<Kubernetes & Disposable> {
  const { api, session } = cluster;
  const target = await (session?.apiTarget() ?? readKubeconfig(api.kubeconfig, { ...api, ...options }));
  if (!dial) return clientFor(target, options);
  const serverNames = platformOf(cluster).layout.localServerNames;
  const masters = Object.keys(cluster.masters).map((name) => ({
    name,
    serverNames,
    dial: () => dial(name, apiPortOf(cluster.masters[name])),
  }));
  const memory = routeCacheFor(cluster);
  if (options.retryEndpoint) memory.note(undefined);
  return clientFor(target, { ...options, masters, memory });
}

const fallbackRoutes = new Map<string, { detour: FallbackRoute; until: number }>();

/** An endpoint that drops packets takes seconds to time out. Cache the fallback so that not every activity waits. */
function routeCacheFor({ name, api }: ClusterConnection): NonNullable<KubernetesOptions['memory']> {
  const key = JSON.stringify([name, api.kubeconfig, api.context ?? null]);
  return {
    recall() {
      const remembered = fallbackRoutes.get(key);
      return remembered && performance.now() < remembered.until ? remembered.detour : undefined;
    },
    note(detour) {
      if (detour) fallbackRoutes.set(key, { detour, until: performance.now() + ROUTE_CACHE_MS });
      else fallbackRoutes.delete(key);
    },
  };
}
