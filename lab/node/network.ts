import { existsSync } from 'node:fs';
import { mustRun, run } from '../../lib/process.ts';
import { addressOf, type LabSettings } from '../settings.ts';

/** Set in the node's network namespace only: the host does not change. */
const NODE_SYSCTLS = [
  // Neighbors learn a new address immediately.
  'net.ipv4.conf.all.arp_notify=1',
  'net.ipv4.conf.default.arp_notify=1',
  'net.ipv4.ip_forward=1',
  // Otherwise a node with a new address would send redirects for its old address until its neighbors' caches expire.
  'net.ipv4.conf.all.send_redirects=0',
  'net.ipv4.conf.default.send_redirects=0',
  'net.ipv4.ping_group_range=0 2147483647',
  'net.ipv6.conf.all.disable_ipv6=1',
  // A new namespace inherits the host's value, which systemd and ufw change.
  'net.ipv4.conf.all.rp_filter=0',
  'net.ipv4.conf.default.rp_filter=0',
];

/** The namespace of the lab's bridge, and the bridge's name in it. */
const SWITCH = 'switch';

/**
 * Creates the lab's bridge in a namespace of its own, and connects the host to it. In the host's namespace, the
 * forwarding rules of Docker or ufw would drop the packets between nodes. Lab traffic cannot leave through the host.
 */
export async function networkUp(settings: LabSettings): Promise<void> {
  const { hostInterface, subnet, routingTable } = settings;
  await requireFreeSubnet(settings);
  const table = String(routingTable);
  const namespace = namespaceOf(settings, SWITCH);
  await ip('netns', 'add', namespace);
  await ip('-n', namespace, 'link', 'add', 'name', SWITCH, 'up', 'type', 'bridge', 'forward_delay', '0');
  await plugIn(settings, 'host', [hostInterface]);
  await ip('addr', 'add', `${subnet}.1/24`, 'dev', hostInterface);
  await ip('link', 'set', hostInterface, 'up');
  await ip('rule', 'add', 'pref', table, 'iif', hostInterface, 'lookup', table);
  await ip('route', 'replace', `${subnet}.0/24`, 'dev', hostInterface, 'table', table);
  await ip('route', 'replace', 'unreachable', 'default', 'table', table);
}

/** Creates a veth pair with one end as `port` of the bridge. `end` has the name and the namespace of the other. */
async function plugIn(settings: LabSettings, port: string, end: readonly string[]): Promise<void> {
  const namespace = namespaceOf(settings, SWITCH);
  await ip('link', 'add', 'name', ...end, 'type', 'veth', 'peer', 'name', port, 'netns', namespace);
  await ip('-n', namespace, 'link', 'set', 'dev', port, 'master', SWITCH, 'up');
}

/** Reverts `networkUp`, even if it did not complete. */
export async function networkDown(settings: LabSettings): Promise<void> {
  const table = String(settings.routingTable);
  await run(['ip', 'rule', 'del', 'pref', table]);
  await run(['ip', 'route', 'flush', 'table', table]);
  await run(['ip', 'link', 'del', settings.hostInterface]);
  if (isConnected(settings, SWITCH)) await run(['ip', 'netns', 'del', namespaceOf(settings, SWITCH)]);
}

/** Creates a node's network namespace, veth pair and address. The namespace is named so that it survives reboots. */
export async function connectNode(settings: LabSettings, node: string): Promise<void> {
  const namespace = namespaceOf(settings, node);
  await ip('netns', 'add', namespace);
  await plugIn(settings, node, ['eth0', 'netns', namespace]);
  await ip('-n', namespace, 'link', 'set', 'lo', 'up');
  await mustRun(['ip', 'netns', 'exec', namespace, 'sysctl', '-qwe', ...NODE_SYSCTLS]);
  await ip('-n', namespace, 'link', 'set', 'eth0', 'up');
  await address(settings, node, addressOf(settings, node));
}

/** Replaces the node's address. Also works while the node is off. */
export async function readdress(settings: LabSettings, node: string, to: string): Promise<void> {
  // Flush first: removing the old address later would also remove a secondary address in the same subnet.
  await ip('-n', namespaceOf(settings, node), 'addr', 'flush', 'dev', 'eth0');
  await address(settings, node, to);
}

async function address(settings: LabSettings, node: string, to: string): Promise<void> {
  const namespace = namespaceOf(settings, node);
  await ip('-n', namespace, 'addr', 'add', `${to}/24`, 'dev', 'eth0');
  // kube-apiserver requires a default route; the lab's routing table blocks it.
  await ip('-n', namespace, 'route', 'replace', 'default', 'via', `${settings.subnet}.1`);
}

/** Sets the node's port on the bridge up or down. The node sees no change to its interface. */
export async function setLinkState(settings: LabSettings, node: string, state: 'up' | 'down'): Promise<void> {
  await ip('-n', namespaceOf(settings, SWITCH), 'link', 'set', 'dev', node, state);
}

export async function disconnectNode(settings: LabSettings, node: string): Promise<void> {
  const namespace = namespaceOf(settings, node);
  if (isConnected(settings, node)) await run(['ip', 'netns', 'del', namespace]);
  await run(['ip', '-n', namespaceOf(settings, SWITCH), 'link', 'del', 'dev', node]);
}

export function isConnected(settings: LabSettings, node: string): boolean {
  return existsSync(`/run/netns/${namespaceOf(settings, node)}`);
}

export function namespaceOf({ prefix }: LabSettings, node: string): string {
  return `${prefix}-${node}`;
}

async function requireFreeSubnet({ subnet, hostInterface }: LabSettings): Promise<void> {
  const { stdout } = await mustRun(['ip', '-o', '-4', 'addr', 'show']);
  const taken = stdout
    .split('\n')
    .find((line) => line.includes(` ${subnet}.`) && !line.includes(` ${hostInterface} `));
  if (!taken) return;
  throw new Error(
    `This machine already uses ${subnet}.0/24, on ${taken.split(/\s+/)[1]}. ` +
      'Choose another subnet for the lab: CPR_LAB_SUBNET=10.79.0',
  );
}

async function ip(...args: string[]): Promise<void> {
  await mustRun(['ip', ...args]);
}
