import type { ClusterConnection } from '../cluster.ts';
import type { NodeLane } from '../node/lane.ts';
import { createBudget } from './budget.ts';
import type { Detour } from './failover.ts';
import { connectKubernetes, type Kubernetes, type KubernetesOptions } from './kubernetes.ts';

export const API_PORT = 6443;
/** How long later activities reuse a fallback route before they try the endpoint again. */
const REMEMBERED_MS = 30_000;

/** An activity's access to one cluster: connection settings, the transport to its masters, and an abort signal. */
export interface Reach {
  cluster: ClusterConnection;
  lane: NodeLane;
  signal: AbortSignal;
}

type ConnectOptions = Pick<KubernetesOptions, 'budget' | 'signal' | 'timeoutMs' | 'keep'>;

/** Connects to the API while `work` runs. Without a budget, only the activity's timeout limits it. */
export async function withApi<T>(
  reach: { cluster: ClusterConnection; lane: Pick<NodeLane, 'dial'>; signal?: AbortSignal | undefined },
  work: (api: Kubernetes) => Promise<T>,
  options: Omit<Partial<ConnectOptions>, 'signal'> = {},
): Promise<T> {
  const { cluster, lane, signal } = reach;
  const api = await connectTo(cluster, lane, {
    budget: createBudget(),
    ...(signal && { signal }),
    ...options,
  });
  try {
    return await work(api);
  } finally {
    api.close();
  }
}

/**
 * Connects to the cluster's API endpoint. If it does not respond and the transport can dial, falls back to the first
 * master in the inventory whose API server is ready. A route is kept for as long as it works.
 */
export function connectTo(
  cluster: ClusterConnection,
  { dial }: Pick<NodeLane, 'dial'>,
  options: ConnectOptions,
): Promise<Kubernetes> {
  if (!dial) return connectKubernetes({ ...cluster.api, ...options });
  const masters = Object.keys(cluster.masters).map((name) => ({ name, dial: () => dial(name, API_PORT) }));
  return connectKubernetes({ ...cluster.api, ...options, masters, memory: memoryOf(cluster) });
}

const detours = new Map<string, { detour: Detour; until: number }>();

/** An endpoint that drops packets takes seconds to time out. Cache the fallback so that not every activity waits. */
function memoryOf({ name, api }: ClusterConnection): NonNullable<KubernetesOptions['memory']> {
  const key = JSON.stringify([name, api.kubeconfig, api.context ?? null]);
  return {
    recall() {
      const remembered = detours.get(key);
      return remembered && performance.now() < remembered.until ? remembered.detour : undefined;
    },
    note(detour) {
      if (detour) detours.set(key, { detour, until: performance.now() + REMEMBERED_MS });
      else detours.delete(key);
    },
  };
}
