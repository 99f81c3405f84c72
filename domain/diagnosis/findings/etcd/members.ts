import { dataCorruptSignals, dataLostSignals } from '../../../cluster/etcd/assessment/signals.ts';
import type { EtcdAlarm, EtcdObservation, MemberStatus } from '../../../cluster/etcd/observation.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, factOf, valueOf } from '../../../cluster/reading.ts';
import { toleranceOf } from '../../../cluster/topology.ts';
import { sizeOf } from '../../../text.ts';
import type { DiagnosisContext, ObservedMember } from '../../definition.ts';
import { isEtcdBehindFirewall } from '../api/firewall.ts';

/** Combines the observations of all etcd members. Works even if the operator could not be read. */

/** Prefers the detailed observation, which is newer and includes the members' files. */
export function observedMembers(
  { masters, installation }: Observation,
  etcd?: EtcdObservation,
): ObservedMember[] {
  return masters.map(({ name, etcd: health, member }) => {
    const detailed = etcd?.masters.find((one) => one.name === name);
    // The detailed observation queries a member only if it can list its container.
    const lacksPrograms = installation?.missingPrograms?.some(({ node }) => node === name);
    const view = lacksPrograms ? member : (detailed?.view ?? member);
    return { name, health, ...(view && { view }), ...(detailed && { host: detailed.host }) };
  });
}

/** True if all members are healthy and report no problems, so that no detailed observation is needed. */
export function areMembersHealthy(members: ObservedMember[]): boolean {
  return (
    members.every(({ health }) => valueOf(health)?.healthy) &&
    !members.some(lacksLeader) &&
    !members.some(({ view }) => valueOf(view?.alarms)?.length) &&
    clustersAmong(members).length < 2
  );
}

/** etcd reports its quota only from version 3.6. */
export function quotaOf(
  { dbQuotaBytes = 0 }: MemberStatus,
  master: MasterObservation | undefined,
): number | undefined {
  if (dbQuotaBytes > 0) return dbQuotaBytes;
  return valueOf(master?.kubelet)?.manifests.find(({ podName }) => podName === 'etcd')?.etcdQuotaBytes;
}

/** Deduplicates alarms, because every member reports all of them. */
export function alarmsOf({ members }: DiagnosisContext, wanted: EtcdAlarm['type']): Evidence[] {
  const raised = new Map<string, Evidence>();
  for (const { view } of members) {
    if (!view?.alarms.known) continue;
    for (const { memberId, type } of view.alarms.value) {
      if (type !== wanted) continue;
      const at = members.find((one) => valueOf(one.view?.self)?.memberId === memberId);
      const where = at ? ` on ${at.name}` : '';
      const fact = `alarm ${type} of member ${memberId}${where}`;
      raised.set(memberId, { fact, source: view.alarms.source });
    }
  }
  return [...raised.values()];
}

function statusFacts(format: (status: MemberStatus) => string): (member: ObservedMember) => Evidence[] {
  return ({ name, view }) => (view ? [factOf(view.status, `etcd on ${name}`, format)] : []);
}

export const sizeFacts = statusFacts(({ dbSizeBytes, dbInUseBytes, dbQuotaBytes }) => {
  const quota = dbQuotaBytes === undefined ? '' : `, quota ${sizeOf(dbQuotaBytes)}`;
  return `database size ${sizeOf(dbSizeBytes)}, ${sizeOf(dbInUseBytes)} in use${quota}`;
});

export const revisionFacts = statusFacts(({ revision, raftTerm, raftIndex, leader }) => {
  const leadership = leader === '0' ? 'no leader' : `leader ${leader}`;
  return `revision ${revision}, term ${raftTerm}, index ${raftIndex}, ${leadership}`;
});

export function clusterFacts({ name, view }: ObservedMember): Evidence[] {
  if (!view?.members.known) return [];
  const listed = view.members.value.map((one) => one.name || one.id).join(', ');
  return [
    factOf(view.self, `etcd on ${name}`, ({ clusterId }) => `cluster ${clusterId}, with members ${listed}`),
  ];
}

/**
 * Groups members by cluster, largest first. Cluster IDs can match after a restore, so members must also list each
 * other. A member that cannot serve a read is ignored, because its member list may be stale.
 */
export function clustersAmong(members: ObservedMember[]): ObservedMember[][] {
  const clusters: ObservedMember[][] = [];
  for (const member of members.filter(canRead)) {
    const own = clusters.find(([first]) => first && areInSameCluster(first, member));
    if (own) own.push(member);
    else clusters.push([member]);
  }
  return clusters.toSorted((left, right) => right.length - left.length);
}

function areInSameCluster({ view: one }: ObservedMember, { view: other }: ObservedMember): boolean {
  const [left, right] = [valueOf(one?.self), valueOf(other?.self)];
  if (!one?.members.known || !other?.members.known || !left || !right) return true;
  return (
    left.clusterId === right.clusterId &&
    one.members.value.some(({ id }) => id === right.memberId) &&
    other.members.value.some(({ id }) => id === left.memberId)
  );
}

/** A linearizable read, which requires quorum. */
export function canRead({ view }: ObservedMember): boolean {
  return valueOf(view?.read)?.healthy === true;
}

export function lacksLeader({ view }: ObservedMember): boolean {
  const status = valueOf(view?.status);
  return (
    status !== undefined && (status.leader === '0' || status.errors.some((one) => one.includes('no leader')))
  );
}

/** A data fault shown by the member's log and files. Healthy members are skipped. */
export function dataFaultOf({ name, health, host }: ObservedMember): DataFault | undefined {
  if (!host || valueOf(health)?.healthy) return undefined;
  const master = { name, host };
  const [lost, corrupt] = [dataLostSignals({ master }), dataCorruptSignals({ master })];
  const evidence = [...lost, ...corrupt].map(({ fact, source }) => ({ fact, source }));
  if (evidence.length === 0) return undefined;
  return { cause: lost.length > 0 ? 'data-lost' : 'data-corrupt', evidence };
}

interface DataFault {
  cause: 'data-lost' | 'data-corrupt';
  evidence: Evidence[];
}

/** A diagnosis also has a detailed observation of etcd. The decision of a runbook may not. */
type QuorumEvidence = Pick<DiagnosisContext, 'observation'> &
  Partial<Pick<DiagnosisContext, 'members' | 'hasApiFailed'>>;

/**
 * Without quorum, an API server still reports its version and answers reads from its cache, for as long as no kubelet
 * restarts it. Only a load balancer that checks `/readyz` hides such a server.
 */
export function isApiWorking(evidence: QuorumEvidence): boolean {
  return evidence.observation.api.known && !quorumLoss(evidence);
}

/**
 * Returns the failed members if quorum is lost, or undefined if quorum may exist. A running member without a leader is
 * not failed, but it confirms that unreachable members are down. Evidence that etcd still commits (a read, an alarm,
 * a recently renewed Lease) rules out quorum loss.
 */
export function quorumLoss({
  observation,
  members = observedMembers(observation),
  hasApiFailed,
}: QuorumEvidence): ObservedMember[] | undefined {
  const [leaderless, others] = [members.filter(lacksLeader), members.filter((one) => !lacksLeader(one))];
  if (members.length === 1 && observation.masters.some(isEtcdBehindFirewall)) return undefined;
  const down = others.filter(({ health }) => (health.known ? !health.value.healthy : leaderless.length > 0));
  const isCommitting =
    // An API server's cache still has a valid Lease in the first seconds of an outage.
    (valueOf(observation.signer)?.alive === true && !hasApiFailed) ||
    members.some((member) => !down.includes(member) && canRead(member)) ||
    members.some(({ view }) => valueOf(view?.alarms)?.length) ||
    // Without quorum, the API could not have returned Nodes for the must-gather.
    (observation.origin === 'must-gather' && observation.masters.some(({ node }) => node.known));
  return !isCommitting && breaksQuorum(members, down) ? down : undefined;
}

/** Whether quorum is lost without the `down` members. */
export function breaksQuorum(members: ObservedMember[], down: ObservedMember[]): boolean {
  return down.length > 0 && toleranceOf(members.length, members.length - down.length) < 0;
}

export function dataFaultEvidence(members: ObservedMember[]): Evidence[] {
  return members.flatMap((member) => dataFaultOf(member)?.evidence ?? []);
}
