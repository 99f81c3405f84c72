import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { plugCable } from '../../node/network.ts';
import { pullPlug, startNode } from '../../node/node.ts';

/** All at the same moment. */
export async function switchOff({ settings }: Lab, nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((node) => pullPlug(settings, node)));
  // The network namespace survives, and the kernel would still answer for the node.
  for (const node of nodes) await plugCable(settings, node, 'down');
}

/** Returns once their kubelets run, with or without an API. */
export async function switchOn(lab: Lab, nodes: readonly string[], signal?: AbortSignal): Promise<void> {
  for (const node of nodes) await plugCable(lab.settings, node, 'up');
  await Promise.all(nodes.map((node) => startNode(lab.settings, node)));
  for (const node of nodes) {
    const runs = async () =>
      (await lab.ssh(node, ['systemctl', 'is-active', 'kubelet'], { signal })).code === 0 || 'not yet';
    await waitUntil(`${node}: its kubelet runs`, runs, { withinMs: 4 * 60_000, everyMs: 1000, signal });
  }
}
