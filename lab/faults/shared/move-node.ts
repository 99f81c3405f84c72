import { join } from 'node:path';
import { type Endpoint, HAPROXY_CONFIG, haproxyConfig } from '../../cluster/node-files/load-balancer.ts';
import { hosts } from '../../cluster/node-files/node-files.ts';
import type { Lab } from '../../handle.ts';
import { recordAddress } from '../../node/address.ts';
import { writeTree } from '../../node/files.ts';
import { readdress } from '../../node/network.ts';
import { writeSshConfig } from '../../node/ssh.ts';
import { INFRA, nodeDir } from '../../settings.ts';
import { overwrite } from './node-files.ts';
import { on } from './node-health.ts';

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
  await overwrite(lab, INFRA, `/${HAPROXY_CONFIG}`, haproxyConfig(lab.settings, endpoint));
  await on(lab, INFRA, 'systemctl', 'reload', 'haproxy');
}
