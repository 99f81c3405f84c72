import { isIP } from 'node:net';
import type { MasterEntry } from '../../../domain/cluster/master-entry.ts';
import { RescueError } from '../error.ts';
import { labelOf } from '../ssh/routes.ts';
import { isNode, type Machine, type NodeAddress, sharesAuthority } from './machine.ts';

/** As in the inventory, except that `address` is only for the other masters, and not for SSH. */
export type Master = MasterEntry;

/**
 * The registered Nodes and the members in the most recent etcd database. Neither is enough: a Node may have been
 * deleted, and a member removed. A master that is missing from the list would not be fenced in a restore.
 */
export function listedMasters(reached: Machine[], registered: NodeAddress[]): NodeAddress[] {
  const [newest] = reached
    .flatMap(({ database }) => database ?? [])
    .toSorted((one, other) => other.revision - one.revision);
  // If three, or at least five, Nodes are registered, the list is complete. A member without a Node is then
  // left over from a replaced master, which the diagnosis reports.
  const { size } = new Set(registered.map(({ name }) => name));
  const isComplete = size === 3 || size >= 5;
  return distinct([...registered, ...(isComplete ? [] : (newest?.members ?? []))]);
}

export function distinct(nodes: NodeAddress[]): NodeAddress[] {
  return nodes.filter((node) => node === nodes.find((other) => isSame(node, other)));
}

function isSame(one: NodeAddress, other: NodeAddress): boolean {
  return one.address === other.address || (one.name !== undefined && one.name === other.name);
}

/** Every master that responded, and every listed one that did not, in the order of their names. */
export function mastersOf(reached: Machine[], listed: NodeAddress[]): Record<string, Master> {
  const present = reached.map((machine): [string, Master] => {
    const { name, addresses, apiPort, possiblePeers } = machine;
    const preferred = [...listed.map(({ address }) => address), ...possiblePeers];
    return [
      name,
      { address: preferred.find((one) => addresses.includes(one)) ?? addresses[0] ?? name, apiPort },
    ];
  });
  // After an address change, a machine may have the old address of one that is down.
  const isPresent = (node: NodeAddress) =>
    reached.some(
      (machine) =>
        machine.name === node.name ||
        (isNode(machine, node) && listed.every(({ name }) => name !== machine.name)),
    );
  const absent = listed
    .filter((node) => !isPresent(node))
    .flatMap(({ name, address }): [string, Master][] => (name === undefined ? [] : [[name, { address }]]));
  return Object.fromEntries(
    [...present, ...absent].toSorted(([one], [other]) => one.localeCompare(other, 'en', { numeric: true })),
  );
}

/** Throws unless every machine on the command line is a master of `first`'s cluster. */
export function requireOneCluster(first: Machine, named: Machine[], registered: NodeAddress[]): void {
  if (first.role !== 'master') throw notAMaster(first);
  const listed = listedMasters([first], registered);
  for (const machine of named.filter((one) => one !== first)) {
    const isListed = listed.some(
      ({ name, address }) => name === machine.name && machine.addresses.includes(address),
    );
    if (machine.role !== 'master' && !isListed) throw notAMaster(machine);
    const twin = named.find((other) => other !== machine && other.name === machine.name);
    const why = differenceOf(first, machine, isListed) ?? (twin && `two machines are named ${machine.name}`);
    if (why === undefined) continue;
    throw new RescueError(
      'RescueRefused',
      `${labelOf(first.login.route)} and ${labelOf(machine.login.route)} are not masters of the same cluster: ${why}.`,
      'Name the masters of one cluster. One of them is usually enough.',
    );
  }
}

/**
 * Refuses machines that may be copies of masters. A copy that was made to test a repair still lists the
 * masters of the original cluster and has its CA.
 */
export function requireOriginal(named: Machine[], listed: NodeAddress[]): void {
  const moved = named.map((machine) =>
    listed.find(
      ({ name, address }) =>
        name === machine.name && isIP(address) !== 0 && !machine.addresses.includes(address),
    ),
  );
  const [first] = moved;
  if (!first || moved.includes(undefined)) return;
  const other = listed.find((node) => !moved.includes(node))?.address ?? 'another master';
  throw new RescueError(
    'RescueRefused',
    `${first.name} does not have its registered address, ${first.address}, so it may be a copy of that master.`,
    `If only its address has changed, add ${other} to the command line.`,
  );
}

function differenceOf(first: Machine, other: Machine, isListed: boolean): string | undefined {
  if (first.authorities.length === 0 || other.authorities.length === 0)
    return isListed ? undefined : 'one has no readable kubeconfig, and the other does not list it';
  if (!sharesAuthority(first, other)) return 'they trust different certificate authorities';
  // Clusters can share a CA.
  if (isListed || refersTo(first, other) || refersTo(other, first)) return undefined;
  return 'they share neither an API endpoint nor an etcd cluster';
}

function refersTo({ possiblePeers, externalEtcd, credential }: Machine, other: Machine): boolean {
  const endpoint = credential?.server.host ?? 'localhost';
  const sharesEndpoint = endpoint === other.credential?.server.host && !/^(localhost|127\.)/.test(endpoint);
  const sharesEtcd = externalEtcd.some((host) => other.externalEtcd.includes(host));
  return sharesEndpoint || sharesEtcd || possiblePeers.some((address) => other.addresses.includes(address));
}

function notAMaster({ login, name, role, server }: Machine): RescueError {
  const host = labelOf(login.route);
  const who = host === name ? name : `${host} (${name})`;
  const hint = server === undefined ? '' : ` Its kubelet uses the API at ${server}.`;
  const next = 'Name a master (a control plane node) instead: `cpr rescue user@master`.';
  if (role === 'none')
    return new RescueError(
      'RescueRefused',
      `No kubeadm or OpenShift installation was found on ${who}.`,
      `${next} If none is left, add \`--from BACKUP --backup-key FILE\` to rebuild a kubeadm control plane on this machine.`,
    );
  return new RescueError(
    'RescueRefused',
    `${who} is a worker node: it has no control plane manifests.${hint}`,
    next,
  );
}
