import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { crashContainers } from '../kubeadm/control-plane.ts';
import { restartKubelet } from './kubelet-unit.ts';
import { crictl, on } from './node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from './saved-files.ts';

/** More than a healthy kubelet needs to stop a static pod whose manifest is gone. */
const GRACEFUL_STOP_MS = 40_000;

/** Moves a static pod's manifest off the node, and waits until its container has exited. */
export async function removeManifest(
  lab: Lab,
  node: string,
  { fault, file, container, signal }: ManifestFault,
): Promise<void> {
  const path = `${MANIFESTS}/${file}`;
  const { code } = await lab.sh(node, ['test', '-e', path]);
  if (code === 0) {
    await saveFiles(lab, fault, node, [path]);
    await on(lab, node, 'rm', path);
  }
  const hasExited = async () => !(await isRunning(lab, node, container)) || `${container} is still running`;
  const what = `${node}: ${container} stopped`;
  try {
    await waitUntil(what, hasExited, { withinMs: GRACEFUL_STOP_MS, signal });
  } catch {
    signal?.throwIfAborted();
    await forceStop(lab, node, container);
    await waitUntil(what, hasExited, { withinMs: GRACEFUL_STOP_MS, signal });
  }
}

/** Restores the manifest byte for byte, so that the pod keeps its hash. */
export async function restoreManifest(lab: Lab, node: string, { fault }: ManifestFault): Promise<void> {
  if (!isSaved(lab, fault, node)) return;
  await restoreFiles(lab, fault, node);
  deleteSavedFiles(lab, fault, node);
}

export function etcdManifest({ platform }: Lab, fault: string, signal?: AbortSignal): ManifestFault {
  return { fault, file: platform === 'kubeadm' ? 'etcd.yaml' : 'etcd-pod.yaml', container: 'etcd', signal };
}

/** Stops the pod on all the nodes at the same time. Otherwise the remaining etcd members would keep writing. */
export async function whileStopped(
  lab: Lab,
  nodes: readonly string[],
  manifest: ManifestFault,
  work: (node: string) => Promise<unknown>,
): Promise<void> {
  if (lab.platform === 'kubeadm') return crashContainers(lab, nodes, [manifest.container], work);
  await Promise.all(nodes.map((node) => removeManifest(lab, node, manifest)));
  await Promise.all(nodes.map(work));
  await Promise.all(nodes.map((node) => restoreManifest(lab, node, manifest)));
}

export interface ManifestFault {
  fault: string;
  file: string;
  container: string;
  signal?: AbortSignal | undefined;
}

async function isRunning(lab: Lab, node: string, container: string): Promise<boolean> {
  return (await lab.containers(node)).some(({ name }) => name === container);
}

/**
 * A kubelet that cannot reach the API never stops a static pod ("skipping delete because sources aren't ready yet").
 * After a restart it no longer tracks the pod, and does not restart the container.
 */
async function forceStop(lab: Lab, node: string, container: string): Promise<void> {
  await restartKubelet(lab, node);
  const running = (await lab.containers(node)).filter(({ name }) => name === container);
  for (const { id } of running) await crictl(lab, node, 'stop', id);
}
