import { isIP } from 'node:net';
import { messageOf } from '../../../activities/common/failure.ts';
import { type Managed, managerOf } from '../../../domain/platform/cluster-api.ts';
import { RescueError } from '../error.ts';
import { logIn, type LoginContext } from '../ssh/login.ts';
import { labelOf, type Route } from '../ssh/routes.ts';
import { inspectMachine, isNode, type Machine, type NodeAddress } from './machine.ts';
import { addressOfNode, listMasterNodes } from './master-nodes.ts';
import {
  distinct,
  listedMasters,
  type Master,
  mastersOf,
  requireOneCluster,
  requireOriginal,
} from './masters.ts';
import { reachNode } from './reach-node.ts';
import { reasonOf, type Unreachable } from './unreachable.ts';

export interface Discovery extends Managed {
  /** The first master on the command line that responded. */
  first: Machine;
  reached: Machine[];
  masters: Record<string, Master>;
  /** By node name. */
  unreachable: Map<string, Unreachable>;
  sudo: LoginContext['sudo'];
  /** What the person should know about this list. */
  warnings: string[];
}

/**
 * Finds all masters, starting from one or more of them. `recall` returns the masters that an interrupted
 * repair recorded, because that repair may have removed them from etcd and stopped the API.
 */
export async function discover(
  routes: Route[],
  context: LoginContext,
  recall: (named: Machine[]) => Promise<NodeAddress[] | undefined> = async () => undefined,
): Promise<Discovery> {
  const { named, first, down, warnings } = await inspectNamed(routes, context);
  const [nodes, recalled] = await Promise.all([listMasterNodes(named, context.signal), recall(named)]);
  const registered = [...nodes.flatMap(addressOfNode), ...(recalled ?? [])];
  const reached = [...named];
  const failures = new Map<NodeAddress, unknown>();
  const tried = new Set<string>();
  requireOneCluster(first, named, registered);
  // Each master that is found may know of more.
  for (;;) {
    const untried = candidates(reached, registered, tried).filter(
      ({ address }) => !tried.has(address) && tried.add(address),
    );
    if (untried.length === 0) break;
    const reach = async (node: NodeAddress) => {
      const machine = await reachNode(first, node, context);
      const isMaster = machine.role === 'master' || machine.name === node.name;
      if (isMaster && reached.every(({ name }) => name !== machine.name)) reached.push(machine);
    };
    await Promise.all(
      untried.map((node) => reach(node).catch((error: unknown) => failures.set(node, error))),
    );
    context.signal.throwIfAborted();
  }
  const listed = listedMasters(reached, registered);
  if (reached.length > named.length) requireOriginal(named, listed);
  for (const [node, error] of failures)
    if (!reached.some((machine) => isNode(machine, node)))
      warnings.push(`${node.name ?? 'A possible master'}: ${describeLoginFailure(error)}`);
  if (listed.some((node) => !reached.some((machine) => isNode(machine, node))))
    warnings.push('If a missing master has a new address, add that address to the command line.');
  const unlisted = unlistedMasters(
    listed,
    down,
    [...failures.keys()].filter(({ address }) => !first.externalEtcd.includes(address)),
  );
  const masters = mastersOf(reached, distinct([...listed, ...unlisted]));
  if (registered.length === 0) warnings.push(...describeIncompleteList(listed, Object.keys(masters).length));
  warnings.push(...unlisted.filter(({ address }) => isIP(address) !== 0).map(describeUnknownName));
  const unreachable = new Map(
    [...failures].map(([{ name = '' }, error]) => [name, { why: messageOf(error), reason: reasonOf(error) }]),
  );
  return { first, reached, unreachable, masters, sudo: context.sudo, warnings, ...managerOf(nodes) };
}

/**
 * If the list of masters is incomplete, a host that may be a master counts as one. This is safe, because an
 * extra master can only prevent a repair.
 */
function unlistedMasters(
  listed: NodeAddress[],
  namedButDown: string[],
  unreached: NodeAddress[],
): NodeAddress[] {
  if (listed.length >= 3) return [];
  const hosts =
    listed.length === 0 && namedButDown.length === 0 ? unreached.map(({ address }) => address) : namedButDown;
  return hosts.map((host) => ({ name: host, address: host }));
}

/**
 * Warns about a list of masters that was made without the API. Only its Node records a master whose etcd member
 * was removed, and an even number of masters is a sign of that.
 */
function describeIncompleteList(listed: NodeAddress[], found: number): string[] {
  if (listed.length === 0)
    return [
      "Neither the API nor etcd's data lists the masters. If the cluster has others, name all of them on the command line.",
    ];
  if (found % 2 === 1) return [];
  return [
    `The API did not list the Nodes, and only ${found} masters were found, so one may be missing. Add it to the command line. If it was reset, run \`cpr rescue\` again when the API responds.`,
  ];
}

/** Node scripts refuse a machine with another name than the one that they were sent to. */
function describeUnknownName({ address }: NodeAddress): string {
  return `The node name of ${address} is unknown, so a restore cannot fence it when it returns. Run \`cpr rescue\` again then.`;
}

async function inspectNamed(routes: Route[], context: LoginContext) {
  const results = await Promise.allSettled(
    routes.map(async (route) => inspectMachine(await logIn(route, context), context.signal)),
  );
  context.signal.throwIfAborted();
  const machines = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const errors = results.flatMap((result): unknown[] =>
    result.status === 'rejected' ? [result.reason] : [],
  );
  // A master that is down is a fault to diagnose. The user must correct any other error first.
  const fatal = errors.find((error) => !(error instanceof RescueError && error.code === 'RescueFailed'));
  if (fatal !== undefined || !machines[0]) throw fatal ?? errors[0];
  const first = machines.find(({ role }) => role === 'master') ?? machines[0];
  const named = machines.filter(
    (one) => one === machines.find(({ id, name }) => id === one.id && name === one.name),
  );
  const down = routes.filter((_, index) => results[index]?.status === 'rejected').map(labelOf);
  return { named, first, down, warnings: errors.map(describeLoginFailure) };
}

export function describeLoginFailure(error: unknown): string {
  const isCorrectable = error instanceof RescueError && error.code !== 'RescueFailed';
  return isCorrectable ? `${error.message} ${error.next}` : messageOf(error);
}

/**
 * Returns the nodes to try next. Possible peers are tried only if fewer than three masters are listed,
 * because their addresses may now belong to other machines.
 */
function candidates(reached: Machine[], registered: NodeAddress[], tried: Set<string>): NodeAddress[] {
  const listed = listedMasters(reached, registered);
  // After an address change, a master's own member is still listed at the old address.
  const own = reached.flatMap(
    ({ name, database }) => database?.members.filter((one) => one.name === name) ?? [],
  );
  const possible = reached
    .flatMap(({ possiblePeers, externalEtcd }) => [
      ...possiblePeers,
      ...(listed.length === 0 ? externalEtcd : []),
    ])
    .filter((address) => own.every((member) => member.address !== address))
    .map((address) => ({ address }));
  // A master that has registered an address on the wrong network may still respond at that of its member.
  const former = reached
    .flatMap(({ database }) => database?.members ?? [])
    .filter(({ name }) => registered.some((node) => node.name === name && tried.has(node.address)));
  return [...listed, ...former, ...(listed.length < 3 ? possible : [])].filter(
    (node) => !reached.some((machine) => isNode(machine, node)),
  );
}
