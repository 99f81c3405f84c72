import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { platformOf } from '../../../domain/platform/index.ts';
import { apiPortOf, withApi } from '../api/cluster-api.ts';
import { type ClusterConnection, masterOf } from '../cluster.ts';
import { createScriptTransport } from '../node/script-transport.ts';
import type { NodeTransport } from '../node/transport.ts';
import {
  nodePodContainer,
  nodePodNamespace,
  POD_LIFE_S,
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
  /** By `performance.now()`. */
  usableUntil: number;
  users: number;
  idle?: NodeJS.Timeout;
}

/** The newest pod of this process, by cluster and master. */
const pods = new Map<string, Promise<RunningPod>>();

/**
 * Runs scripts from a short-lived privileged pod on the master, for clusters that do not allow SSH. It needs the API
 * and the master's kubelet, so it cannot reach a master whose kubelet is broken.
 */
export function createPodTransport(cluster: ClusterConnection, idleMs = IDLE_MS): NodeTransport {
  // Without SSH, a master's API server is dialed directly.
  const dial = (node: string, port: number) => connect(port, masterOf(cluster, node).address);
  const accessWith = (signal: AbortSignal) => ({ cluster, transport: { dial }, signal });

  async function startPod(node: string, needsMs: number, signal: AbortSignal): Promise<RunningPod> {
    const lifeSeconds = Math.max(POD_LIFE_S, Math.ceil((needsMs + 2 * SPARE_MS) / 1000));
    const name = `node-${randomBytes(8).toString('hex')}`;
    await withApi(accessWith(signal), async (api) => {
      await removeStalePods(api, node, Date.now() + api.clockOffsetMs());
      const image = cluster.nodePod?.image ?? (await readPinnedImage(api, node, platformOf(cluster)));
      await startNodePod(api, { name, node, image, lifeSeconds }, signal).catch(async (error: unknown) => {
        await removePod(name);
        throw error;
      });
    });
    return { name, usableUntil: performance.now() + lifeSeconds * 1000 - SPARE_MS, users: 0 };
  }

  /** Uses its own signal, because the activity's may already be aborted. */
  async function removePod(name: string): Promise<void> {
    // A pod that cannot be removed now stops at its deadline, and the next call cleans it up.
    await withApi(accessWith(AbortSignal.timeout(30_000)), (api) => removeNodePod(api, name)).catch(() => {});
  }

  async function discard(pod: RunningPod): Promise<void> {
    pod.usableUntil = Number.NEGATIVE_INFINITY;
    await removePod(pod.name);
  }

  /** A pod that would end too early is left to its current scripts, and removed once it is idle. */
  async function podFor(
    key: string,
    node: string,
    needsMs: number,
    signal: AbortSignal,
  ): Promise<RunningPod> {
    const newest = pods.get(key);
    const existing = await newest?.catch(() => undefined);
    if (existing && performance.now() + needsMs < existing.usableUntil) return existing;
    const started = pods.get(key);
    if (started !== newest) {
      // Another script was first. If its pod cannot start, a second one would fail too.
      await started;
      return podFor(key, node, needsMs, signal);
    }
    const starting = startPod(node, needsMs, signal);
    pods.set(key, starting);
    return starting;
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
      const result = await execBounded(target, Buffer.concat(text), limits);
      // After a failure the next script gets a new pod.
      if (result.cut !== undefined || result.code !== 0) pod.usableUntil = Number.NEGATIVE_INFINITY;
      return result;
    } finally {
      pod.users -= 1;
      if (pod.users === 0) pod.idle = setTimeout(() => void discard(pod), idleMs);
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
      server: `https://${host}:${apiPortOf(cluster.masters[detour.master])}`,
      tlsServerName: platformOf(cluster).layout.localServerNames[0],
    };
  }

  return { ...scripts, dial };
}
