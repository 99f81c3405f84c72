import { join } from 'node:path';
import { type Endpoint, HAPROXY_CONFIG, haproxyConfig } from '../../cluster/node-files/load-balancer.ts';
import { hosts } from '../../cluster/node-files/node-files.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { recordAddress } from '../../node/address.ts';
import { writeTree } from '../../node/files.ts';
import { readdress, setLinkState } from '../../node/network.ts';
import { cutPower, startNode } from '../../node/node.ts';
import { writeSshConfig } from '../../node/ssh.ts';
import { INFRA, nodeDir } from '../../settings.ts';
import { overwrite } from './node-files.ts';
import { on } from './node-health.ts';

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

/**
 * Changes a powered-off node's address on its interface and in /etc/hosts, the load balancer and the SSH configuration.
 * Platform files and objects keep the old address, which causes the incident.
 */
export async function moveNode(lab: Lab, node: string, to: string): Promise<void> {
  const { settings } = lab;
  // Record first, so that `lab heal` can also roll back an interrupted change.
  recordAddress(settings, node, to);
  await readdress(settings, node, to);
  writeSshConfig(settings);
  // The node is off, so write directly to its overlay layer.
  writeTree(join(nodeDir(settings, node), 'upper'), [{ path: 'etc/hosts', content: hosts(settings) }]);
  for (const other of [...lab.masters, ...lab.workers, INFRA]) {
    if (other !== node) await overwrite(lab, other, '/etc/hosts', hosts(settings));
  }
  await configureEndpoint(lab);
}

/** Reloads the load balancer. Open connections are not affected. */
export async function configureEndpoint(lab: Lab, endpoint?: Endpoint): Promise<void> {
  await overwrite(
    lab,
    INFRA,
    `/${HAPROXY_CONFIG}`,
    haproxyConfig(lab.settings, { masters: lab.masters, ...endpoint }),
  );
  await on(lab, INFRA, 'systemctl', 'reload', 'haproxy');
}

export async function reboot(lab: Lab, node: string): Promise<void> {
  await on(lab, node, 'sync', '-f', '/etc', '/var/lib');
  await powerOff(lab, [node]);
  await switchOn(lab, node);
  await waitUntil(`${node} has booted`, async () => (await lab.ssh(node, ['true'])).code === 0 || 'not yet', {
    withinMs: 120_000,
  });
}
