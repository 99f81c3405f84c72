import { silentProgress } from '../../../lib/progress.ts';
import { type MirrorPod, missingMirrorPods, notReady } from '../../cluster/api/health.ts';
import { isReady, type NodeObject } from '../../cluster/api/objects.ts';
import { approvePending } from '../../cluster/api/signing-requests.ts';
import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault, FaultOptions } from '../fault.ts';

/** A kubelet with a new certificate may take a minute to sync its Node, and 90 s to recreate a mirror pod. */
const HEALTHY_MS = 5 * 60_000;

interface Lease {
  spec: { holderIdentity?: string; renewTime?: string; leaseDurationSeconds?: number };
}

interface HealthOptions extends Partial<FaultOptions> {
  /** Default: the pod is Ready. */
  isPodHealthy?: (pod: MirrorPod) => boolean;
}

/**
 * Waits until a node is healthy, using only what its kubelet reported after `since`, because a dead kubelet leaves
 * stale conditions and mirror pods. Approves this node's CSRs.
 */
export async function untilHealthy(
  lab: Lab,
  node: string,
  since: Date,
  { progress = silentProgress(), signal, isPodHealthy }: HealthOptions = {},
): Promise<void> {
  const probe = async (): Promise<true | string> => {
    await approvePending(lab.api, { clientsOf: [node] });
    const renewed = await renewsItsLease(lab, node, since);
    if (renewed !== true) return renewed;
    const ready = await notReady(lab.api, [node]);
    if (ready !== true) return ready;
    // Another fault may have removed a manifest: do not wait for its pod.
    const manifests = (await on(lab, node, 'ls', MANIFESTS)).split('\n').filter(Boolean);
    const pods = await missingMirrorPods(lab.api, manifests.length, node, isPodHealthy);
    if (pods !== true) return pods;
    await lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`);
    return true;
  };
  await showWaiting(progress, `${node}: healthy`, probe, { withinMs: HEALTHY_MS, signal, usually: '10 s' });
}

/** A `healByForce` that runs `repair`, then waits until the node is healthy. */
export function repairing(repair: Fault['healByForce']): Fault['healByForce'] {
  return async (lab, node, options) => {
    const since = new Date();
    await repair(lab, node, options);
    await untilHealthy(lab, node, since, options);
  };
}

export async function renewsItsLease(lab: Lab, node: string, since: Date): Promise<true | string> {
  const { renewTime = '' } = await leaseOf(lab, 'kube-node-lease', node);
  return new Date(renewTime) >= since || 'the lease has not been renewed';
}

export async function isApiServerReady(lab: Lab, node: string): Promise<true> {
  // The customized lab's only API server rejects anonymous requests.
  if (lab.customized) await lab.api.get('/readyz');
  else await on(lab, node, 'curl', '-fsSk', '--noproxy', '*', '-m', '5', 'https://localhost:6443/readyz');
  return true;
}

export async function leaseOf(lab: Lab, namespace: string, name: string): Promise<Lease['spec']> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
  return (await lab.api.get<Lease>(path)).spec;
}

/**
 * If `untilNodeNotReady` is set, waits until the Node is not Ready: 45 s after the kubelet's last heartbeat, or up to
 * three minutes after the container runtime stops responding.
 */
export async function showNodeNotReady(
  lab: Lab,
  node: string,
  { progress, signal, untilNodeNotReady }: FaultOptions,
): Promise<void> {
  if (!untilNodeNotReady) return;
  const probe = async () =>
    !isReady(await lab.api.get<NodeObject>(`/api/v1/nodes/${node}`)) || 'Ready is True';
  const options = { withinMs: 4 * 60_000, everyMs: 1000, signal, usually: '45 s' };
  await showWaiting(progress, `${node}: the Node is not Ready`, probe, options);
}

/** Runs a command as root on the node; a non-zero exit code is an error. */
export async function on(lab: Lab, node: string, ...argv: string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.sh(node, argv);
  if (code === 0) return stdout;
  throw new Error(`${node}: ${argv.join(' ')} exited with code ${code}: ${stderr.trim()}`);
}

/** crictl's default timeout of 2 s is too short for a busy machine. */
export function crictl(lab: Lab, node: string, ...args: string[]): Promise<string> {
  return on(lab, node, 'crictl', '--timeout=60s', ...args);
}
