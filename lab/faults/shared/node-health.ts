import { type MirrorPod, missingMirrorPods, notReady } from '../../cluster/api/health.ts';
import { approvePending } from '../../cluster/api/signing-requests.ts';
import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { silentProgress } from '../../host/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import type { FaultOptions } from '../fault.ts';

/** A kubelet with a new certificate may take a minute to sync its Node, and 90 s to recreate a mirror pod. */
const HEALTHY_MS = 5 * 60_000;

interface Lease {
  spec: { holderIdentity?: string; renewTime?: string; leaseDurationSeconds?: number };
}

interface NodeObject {
  status: { conditions: { type: string; status: string }[] };
}

/**
 * Waits until a node is healthy, using only what its kubelet reported after `since`, because a dead kubelet leaves
 * stale conditions and mirror pods. Approves this node's CSRs.
 */
export function untilHealthy(
  lab: Lab,
  node: string,
  since: Date,
  options?: Partial<FaultOptions>,
): Promise<void> {
  return until(lab, node, { since, isPodHealthy: ({ ready }) => ready }, options);
}

/** Waits only until the kubelet has created every pod. A crash-looping pod is caused by another fault. */
export function untilKubeletHealthy(
  lab: Lab,
  node: string,
  since: Date,
  options: FaultOptions,
): Promise<void> {
  return until(lab, node, { since, isPodHealthy: ({ ready, loops }) => ready || loops }, options);
}

interface HealthCriteria {
  since: Date;
  isPodHealthy: (pod: MirrorPod) => boolean;
}

async function until(
  lab: Lab,
  node: string,
  criteria: HealthCriteria,
  { progress = silentProgress(), signal }: Partial<FaultOptions> = {},
): Promise<void> {
  const probe = async (): Promise<true | string> => {
    await approvePending(lab.api, { clientsOf: [node] });
    return isHealthy(lab, node, criteria);
  };
  const options = { withinMs: HEALTHY_MS, signal, usually: '10 s' };
  await showWaiting(progress, `${node}: healthy`, probe, options);
}

async function isHealthy(
  lab: Lab,
  node: string,
  { since, isPodHealthy }: HealthCriteria,
): Promise<true | string> {
  const lease = await leaseOf(lab, 'kube-node-lease', node);
  if (!lease.renewTime || new Date(lease.renewTime) < since) return 'the lease has not been renewed';
  const ready = await notReady(lab.api, [node]);
  if (ready !== true) return ready;
  // Another fault may have removed a manifest: do not wait for its pod.
  const manifests = (await on(lab, node, 'ls', MANIFESTS)).split('\n').filter(Boolean);
  const pods = await missingMirrorPods(lab.api, manifests.length, node, isPodHealthy);
  if (pods !== true) return pods;
  await lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`);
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
  const probe = async (): Promise<true | string> => {
    const { status } = await lab.api.get<NodeObject>(`/api/v1/nodes/${node}`);
    const ready = status.conditions.find(({ type }) => type === 'Ready')?.status ?? 'missing';
    return ready !== 'True' || 'Ready is True';
  };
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
