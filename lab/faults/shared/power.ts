import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { setLinkState } from '../../node/network.ts';
import { cutPower, startNode } from '../../node/node.ts';

/** Powers off all the nodes at the same time. */
export async function powerOff({ settings }: Lab, nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((node) => cutPower(settings, node)));
  // The network namespace survives, so the kernel would still respond at the node's address.
  for (const node of nodes) await setLinkState(settings, node, 'down');
}

/** Returns once the kubelets are running, whether or not the API is up. */
export async function powerOn(lab: Lab, nodes: readonly string[], signal?: AbortSignal): Promise<void> {
  for (const node of nodes) await setLinkState(lab.settings, node, 'up');
  await Promise.all(nodes.map((node) => startNode(lab.settings, node)));
  for (const node of nodes) {
    const runs = async () =>
      (await lab.ssh(node, ['systemctl', 'is-active', 'kubelet'], { signal })).code === 0 || 'not yet';
    await waitUntil(`${node}: kubelet running`, runs, { withinMs: 4 * 60_000, everyMs: 1000, signal });
  }
}

/** Boots a node unless it is running, and does not wait for it. */
export async function switchOn({ settings }: Lab, node: string): Promise<void> {
  await setLinkState(settings, node, 'up');
  await startNode(settings, node);
}
