import { addressOfMember, type Machine, type Master, type Member, type Operand } from './types.ts';

/** The real operator reports `skip` only in its verbose log: not in a condition or event. */
export type Addition = { add: string; node: string } | { skip: string };

interface AdditionFacts {
  masters: readonly Master[];
  members: readonly Member[];
  anyUnhealthy: boolean;
  /** Undefined without a functional Machine API: then no Machine is required. */
  machines: readonly Machine[] | undefined;
  operands: readonly Operand[];
}

/** The peer URL to add as a learner now: at most one, and none while a member is unhealthy. */
export function additionOf({ masters, members, anyUnhealthy, machines, operands }: AdditionFacts): Addition {
  if (anyUnhealthy) return { skip: 'a member is unhealthy' };
  const reasons: string[] = [];
  for (const { name, address } of masters) {
    const add = `https://${address}:2380`;
    if (members.some(({ peerUrls }) => peerUrls.includes(add))) continue;
    const blocked = machines && blockedBy(machines, name, address);
    if (blocked) reasons.push(blocked);
    else if (operands.some(({ node, etcdRunsNotReady }) => node === name && etcdRunsNotReady))
      return { add, node: name };
    else reasons.push(`etcd on ${name} is not running and not ready`);
  }
  return { skip: reasons.join('; ') || 'every master is a member' };
}

/** Learners that may be promoted once the etcd leader considers them in sync. */
export function promotableOf(members: readonly Member[], machines: readonly Machine[] | undefined): Member[] {
  return members.filter(
    (member) =>
      member.learner &&
      member.name !== '' &&
      !(machines && blockedBy(machines, member.name, addressOfMember(member))),
  );
}

function blockedBy(machines: readonly Machine[], node: string, address: string): string | undefined {
  const machine = machines.find(({ addresses }) => addresses.includes(address));
  const ignoring = `Ignoring node (${node}) for scale-up`;
  if (!machine) return `${ignoring}: no Machine found referencing this node's internal IP (${address})`;
  if (machine.deleting) return `${ignoring} since its machine (${machine.name}) is pending deletion`;
  if (machine.hooked) return undefined;
  return `${ignoring} since its machine (${machine.name}) is missing the PreDrain deletion hook (name: EtcdQuorumOperator, owner: clusteroperator/etcd)`;
}

interface RemovalFacts {
  /** Data of `etcd-endpoints`. */
  endpoints: Readonly<Record<string, string>>;
  members: readonly Member[];
  masters: readonly Master[];
  machines: readonly Machine[] | undefined;
  /** Every node is at the latest revision. */
  stable: boolean;
  waitsForStableRevision: boolean;
}

/**
 * Members whose address is in `etcd-endpoints` but belongs to no Node or Machine, or the reason why none may be
 * removed. The caller must still check that they are unhealthy, which takes up to 30 s.
 */
export function removableOf(facts: RemovalFacts): Member[] | string {
  const { endpoints, members, masters, machines, stable, waitsForStableRevision } = facts;
  if (!machines) return 'no functional Machine API';
  if (waitsForStableRevision) {
    if (!stable) return 'skipping due to revision in progress';
    if (!sameSet(voterAddresses(members), Object.values(endpoints)))
      return 'live membership differs from etcd-endpoints';
  }
  const backed = [
    ...masters.map(({ address }) => address),
    ...machines.flatMap(({ addresses }) => addresses),
  ];
  const orphans = Object.values(endpoints).filter((address) => !backed.includes(address));
  return members.filter((member) => orphans.includes(addressOfMember(member)));
}

function voterAddresses(members: readonly Member[]): string[] {
  return members.filter(({ learner }) => !learner).map(addressOfMember);
}

function sameSet(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((each) => right.includes(each));
}
