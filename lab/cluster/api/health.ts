import type { Lab } from '../../handle.ts';
import { type Api, listOf } from './client.ts';
import { isReady, type NodeObject, type PodObject } from './objects.ts';

/** Annotation of a mirror pod with the hash of its manifest. */
export const MIRROR = 'kubernetes.io/config.mirror';

/** etcd, the API server, the controller manager and the scheduler. */
export const PODS_PER_MASTER = 4;

/** A mirror pod as reported by the API. */
export interface MirrorPod {
  name: string;
  namespace: string;
  node: string;
  /** The hash of the manifest that the kubelet runs. */
  hash: string;
  ready: boolean;
  /** One of its containers is in CrashLoopBackOff. */
  loops: boolean;
}

export async function mirrorPods(api: Api): Promise<MirrorPod[]> {
  return (await listOf<PodObject>(api, '/api/v1/pods'))
    .filter(({ metadata }) => metadata.annotations?.[MIRROR] !== undefined)
    .map((pod) => ({
      name: pod.metadata.name,
      namespace: pod.metadata.namespace ?? '',
      node: pod.spec.nodeName ?? '',
      hash: pod.metadata.annotations?.[MIRROR] ?? '',
      ready: isReady(pod),
      loops: isCrashLooping(pod),
    }));
}

/** Returns true if all the nodes are Ready, or a message that lists the others. */
export async function notReady(api: Api, nodes: readonly string[]): Promise<true | string> {
  const ready = await readyNodes(api);
  const missing = nodes.filter((node) => !ready.includes(node));
  return missing.length === 0 || `not Ready: ${missing.join(', ')}`;
}

export async function readyNodes(api: Api): Promise<string[]> {
  const nodes = await listOf<NodeObject>(api, '/api/v1/nodes');
  return nodes.filter(isReady).map(({ metadata }) => metadata.name);
}

/** True if `count` mirror pods are Ready, in the cluster or on `node`. `isHealthy` defines what counts as Ready. */
export async function missingMirrorPods(
  api: Api,
  count: number,
  node?: string,
  isHealthy: (pod: MirrorPod) => boolean = (pod) => pod.ready,
): Promise<true | string> {
  const pods = (await mirrorPods(api)).filter((pod) => node === undefined || pod.node === node);
  const ready = pods.filter(isHealthy).length;
  return ready === count || `${ready} of ${count} mirror pods are Ready`;
}

/** True if the API server can reach every kubelet, which requires trusted serving certificates. */
export async function unreachableKubelets(lab: Lab): Promise<true | string> {
  for (const node of lab.masters) await lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`);
  return true;
}

function isCrashLooping({ status }: PodObject): boolean {
  return (status?.containerStatuses ?? []).some(({ state }) => state?.waiting?.reason === 'CrashLoopBackOff');
}
