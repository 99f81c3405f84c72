import { CONTROL_PLANE } from '../../base/images.ts';
import type { Lab } from '../../handle.ts';
import type { FaultOptions } from '../fault.ts';
import { restartKubelet, startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';

export const STATIC_PODS = ['etcd', ...CONTROL_PLANE];

/**
 * Kills these containers, runs `work`, and lets a new kubelet start them, which has no back-off. Moving a manifest would
 * take minutes: the kubelet first tries to delete the mirror pod, at its own API server.
 */
export async function restartContainers(
  lab: Lab,
  node: string,
  names: readonly string[],
  work: () => Promise<unknown> = () => Promise.resolve(),
): Promise<void> {
  await stopKubelet(lab, node);
  try {
    await killContainers(lab, node, names);
    await work();
  } finally {
    await startKubelet(lab, node);
  }
}

/** Like `restartContainers`, but the kubelets only pause, so they see a crash, as in a real incident. */
export async function crashContainers(
  lab: Lab,
  nodes: readonly string[],
  names: readonly string[],
  work: (node: string) => Promise<unknown>,
): Promise<void> {
  const onAll = (step: (node: string) => Promise<unknown>) => Promise.all(nodes.map(step));
  const signalKubelets = (signal: string) =>
    onAll((node) => on(lab, node, 'systemctl', 'kill', '--kill-whom=main', `--signal=${signal}`, 'kubelet'));
  try {
    await signalKubelets('SIGSTOP');
    await onAll((node) => killContainers(lab, node, names));
    await onAll(work);
  } finally {
    await signalKubelets('SIGCONT');
  }
}

async function killContainers(lab: Lab, node: string, names: readonly string[]): Promise<void> {
  const ids = (await lab.containers(node)).filter(({ name }) => names.includes(name)).map(({ id }) => id);
  if (ids.length > 0) await crictl(lab, node, 'stop', ...ids);
}

/** Restarts the kubelets that have a static pod waiting, because a back-off lasts up to five minutes. */
export async function endBackOff(lab: Lab): Promise<void> {
  if (lab.platform !== 'kubeadm') return;
  for (const master of lab.masters) {
    const running = (await lab.containers(master)).map(({ name }) => name);
    if (!STATIC_PODS.every((name) => running.includes(name))) await restartKubelet(lab, master);
  }
}

export async function untilAllHealthy(lab: Lab, since: Date, options: FaultOptions): Promise<void> {
  for (const node of [...lab.masters, ...lab.workers]) await untilHealthy(lab, node, since, options);
}
