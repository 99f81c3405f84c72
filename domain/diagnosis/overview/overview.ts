import type { EtcdObservation } from '../../cluster/etcd/observation.ts';
import { isKubelets } from '../../cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { toleranceOf } from '../../cluster/topology.ts';
import { seesEtcdMembers } from '../../platform/installation.ts';
import { type Part, type PartState, statesOf } from '../causes/part-states.ts';
import type { ObservedMember } from '../definition.ts';
import type { Finding } from '../finding.ts';
import { canRead, clustersAmong, lacksLeader, observedMembers, quotaOf } from '../findings/etcd/members.ts';

/**
 * A control plane at a glance. It is only displayed, and never used for a decision. Every health check stores one, so
 * it is kept small. `quorum`, `database` and `certificate` are absent if they are unknown.
 */
export interface Overview {
  masters: MasterOverview[];
  /** `unknown`: how many voters could not be checked. */
  quorum?: { voters: number; healthy: number; unknown?: number };
  /** The member that is closest to its quota, or else the largest. */
  database?: { bytes: number; quotaBytes?: number };
  /** The control plane certificate that expires first. */
  certificate?: { name: string; notAfter: string };
}

export interface MasterOverview {
  name: string;
  /** Its etcd member is the leader. */
  leader?: true;
  /** Every part that is not known to be healthy. */
  states?: Partial<Record<Part, PartState>>;
}

/** Never throws: an observation from another worker version must not fail a check for the sake of a display. */
export function overviewOf(
  observation: Observation,
  findings: readonly Finding[],
  etcd?: EtcdObservation,
): Overview {
  try {
    return summarize(observation, findings, etcd);
  } catch {
    return { masters: [] };
  }
}

function summarize(observation: Observation, findings: readonly Finding[], etcd?: EtcdObservation): Overview {
  const members = seesEtcdMembers(observation) ? observedMembers(observation, etcd) : [];
  const masters = observation.masters.map((master, index): MasterOverview => {
    const member = members[index];
    const states = Object.entries(statesOf(master, member, observation, findings)).filter(
      ([, state]) => state !== 'healthy',
    );
    return {
      name: master.name,
      ...(member && isLeader(member, members) && { leader: true }),
      ...(states.length > 0 && { states: Object.fromEntries(states) }),
    };
  });
  return {
    masters,
    ...quorumIn(members),
    ...databaseIn(members, observation),
    ...certificateIn(observation),
  };
}

/** A member that is cut off may still name the old leader, so only members with quorum are believed. */
function isLeader({ name, view }: ObservedMember, members: ObservedMember[]): boolean {
  const [newest] = members
    .filter(canRead)
    .flatMap((one) => valueOf(one.view?.status) ?? [])
    .toSorted((left, right) => right.raftTerm - left.raftTerm);
  const id = valueOf(view?.self)?.memberId ?? memberList(members)?.find((one) => one.name === name)?.id;
  return id !== undefined && id === newest?.leader && clustersAmong(members).length === 1;
}

function memberList(members: ObservedMember[]) {
  return members.map(({ view }) => valueOf(view?.members)).find((list) => list !== undefined);
}

function quorumIn(members: ObservedMember[]): Pick<Overview, 'quorum'> {
  if (clustersAmong(members).length > 1) return {};
  const voting = members.filter(({ view }) => !valueOf(view?.status)?.learner);
  // Without quorum there is no member list. The diagnosis, too, then counts one voter per master.
  const voters = memberList(members)?.filter(({ learner }) => !learner).length ?? voting.length;
  const results = voting.map(isVoting);
  if (results.every((result) => result === undefined)) return {};
  const healthy = Math.min(voters, results.filter(Boolean).length);
  const failed = results.filter((result) => result === false).length;
  // One linearizable read proves quorum, so some of the members whose probes failed must still vote.
  const isContradicted = toleranceOf(voters, voters - failed) < 0 && members.some(canRead);
  const unknown = voters - healthy - (isContradicted ? 0 : failed);
  return { quorum: { voters, healthy, ...(unknown > 0 && { unknown }) } };
}

/** A member with an alarm fails its health check, but still votes. */
function isVoting(member: ObservedMember): boolean | undefined {
  if (lacksLeader(member)) return false;
  return (valueOf(member.view?.read) ?? valueOf(member.health))?.healthy;
}

function databaseIn(members: ObservedMember[], { masters }: Observation): Pick<Overview, 'database'> {
  const [database] = members
    .flatMap(({ view }, index) => {
      const status = valueOf(view?.status);
      if (!status) return [];
      const [bytes, quotaBytes] = [status.dbSizeBytes, quotaOf(status, masters[index])];
      return quotaBytes === undefined ? { bytes } : { bytes, quotaBytes };
    })
    .toSorted((left, right) => usageOf(right) - usageOf(left) || right.bytes - left.bytes);
  return database ? { database } : {};
}

/** The share of the quota that is used, or 0 if the quota is unknown. */
export function usageOf({ bytes, quotaBytes = Infinity }: NonNullable<Overview['database']>): number {
  return bytes / quotaBytes;
}

/** A kubelet rotates its own certificate, and has a finding if it does not. */
function certificateIn({ masters }: Observation): Pick<Overview, 'certificate'> {
  const [certificate] = masters
    .flatMap(({ host }) => valueOf(host)?.certificates ?? [])
    .filter((one) => !isKubelets(one))
    .flatMap(({ name, role, validity }) =>
      validity ? { name: role ?? shortName(name), notAfter: validity.notAfter } : [],
    )
    .toSorted((left, right) => Date.parse(left.notAfter) - Date.parse(right.notAfter));
  return certificate ? { certificate } : {};
}

/** The name of the Secret or the file. */
function shortName(path: string): string {
  return path.replace(/(\/tls)?\.crt$/, '').replace(/.*\//, '');
}
