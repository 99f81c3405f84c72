import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { platformOf } from '../../../domain/platform/index.ts';
import { API_PORT, withApi } from '../api/cluster-api.ts';
import { type ClusterConnection, masterOf } from '../cluster.ts';
import { createScriptTransport } from '../node/script-transport.ts';
import type { NodeTransport } from '../node/transport.ts';
import {
  nodePodContainer,
  nodePodNamespace,
  POD_LIFE_MS,
  readPinnedImage,
  removeNodePod,
  removeStalePods,
  startNodePod,
} from './node-pod.ts';
import { execBounded } from './pod-exec.ts';

/** An activity runs several scripts, so the pod is kept for the next one. */
const IDLE_MS = 10_000;
/** Pod lifetime that must remain after a script's timeout. */
const SPARE_MS = 60_000;

interface RunningPod {
  name: string;
  startedAt: number;
  users: number;
  idle?: NodeJS.Timeout;
}

/** The pods of this process, by cluster and master. */
const pods = new Map<string, Promise<RunningPod>>();

/**
 * Runs scripts from a short-lived privileged pod on the master, for clusters that do not allow SSH. It needs the API
 * and the master's kubelet, so it cannot reach a master whose kubelet is broken.
 */
export function createPodTransport(cluster: ClusterConnection, idleMs = IDLE_MS): NodeTransport {
  // Without SSH, a master's API server is dialed directly.
  const dial = (node: string, port: number) => connect(port, masterOf(cluster, node).address);
  const accessWith = (signal: AbortSignal) => ({ cluster, transport: { dial }, signal });

  async function startPod(node: string, signal: AbortSignal): Promise<RunningPod> {
    const name = `node-${randomBytes(8).toString('hex')}`;
    await withApi(accessWith(signal), async (api) => {
      await removeStalePods(api, node, Date.now() + api.clockOffsetMs());
      const image = cluster.nodePod?.image ?? (await readPinnedImage(api, node, platformOf(cluster)));
      await startNodePod(api, { name, node, image }, signal).catch(async (error: unknown) => {
        await removePod(name);
        throw error;
      });
    });
    return { name, startedAt: performance.now(), users: 0 };
  }

  /** Uses its own signal, because the activity's may already be aborted. */
  async function removePod(name: string): Promise<void> {
    // A pod that cannot be removed now stops at its deadline, and the next call cleans it up.
    await withApi(accessWith(AbortSignal.timeout(30_000)), (api) => removeNodePod(api, name)).catch(() => {});
  }

  async function discard(key: string, pod: RunningPod): Promise<void> {
    clearTimeout(pod.idle);
    pods.delete(key);
    await removePod(pod.name);
  }

  async function podFor(
    key: string,
    node: string,
    needsMs: number,
    signal: AbortSignal,
  ): Promise<RunningPod> {
    const existing = await pods.get(key)?.catch(() => undefined);
    const maxAgeMs = POD_LIFE_MS - needsMs - SPARE_MS;
    if (existing && (existing.users > 0 || performance.now() - existing.startedAt < maxAgeMs))
      return existing;
    if (existing) await discard(key, existing);
    const starting = pods.get(key) ?? startPod(node, signal);
    pods.set(key, starting);
    return await starting.catch((error: unknown) => {
      pods.delete(key);
      throw error;
    });
  }

  const scripts = createScriptTransport(cluster, 'a pod', async ({ node }, text, limits) => {
    const { address } = masterOf(cluster, node);
    const signal = limits.signal ?? AbortSignal.timeout(limits.timeoutMs + 60_000);
    const key = JSON.stringify([cluster.name, cluster.api.kubeconfig, node, address]);
    const pod = await podFor(key, node, limits.timeoutMs, signal);
    pod.users += 1;
    clearTimeout(pod.idle);
    try {
      const target = {
        ...cluster.api,
        through: await findFallbackRoute(signal),
        namespace: nodePodNamespace,
        pod: pod.name,
        container: nodePodContainer,
        command: ['chroot', '/host', '/bin/bash', '-s'],
      };
      const result = await execBounded(target, text, limits);
      // After a failure the next script gets a new pod.
      if (result.cut !== undefined || result.code !== 0) pod.startedAt = Number.NEGATIVE_INFINITY;
      return result;
    } finally {
      pod.users -= 1;
      if (pod.users === 0) pod.idle = setTimeout(() => void discard(key, pod), idleMs);
    }
  });

  /** An exec cannot be retried if its connection fails, so a preceding call finds a working route. */
  async function findFallbackRoute(signal: AbortSignal) {
    const detour = await withApi(accessWith(signal), async (api) => {
      await api.get('/version');
      return api.detour();
    });
    if (detour === undefined) return undefined;
    const { address } = masterOf(cluster, detour.master);
    const host = address.includes(':') ? `[${address}]` : address;
    return {
      server: `https://${host}:${API_PORT}`,
      tlsServerName: platformOf(cluster).layout.localServerNames[0],
    };
  }

  return { ...scripts, dial };
}
