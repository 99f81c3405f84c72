import type { Assessment } from '../../cluster/etcd/assessment/assess.ts';
import { type ClusterView, clusterViewOf, membersAt } from '../../cluster/etcd/assessment/cluster-view.ts';
import {
  memberStateFacts,
  type NamedReading,
  namesOf,
  readFacts,
  unreadFacts,
} from '../../cluster/etcd/facts.ts';
import type { EtcdMember, MemberView } from '../../cluster/etcd/member.ts';
import type { EtcdImage, EtcdMaster, EtcdObservation } from '../../cluster/etcd/observation.ts';
import { operatorKind, type OperatorKind } from '../../cluster/etcd/operator/kind.ts';
import { snapshotToolProblem } from '../../cluster/etcd/support.ts';
import {
  type Evidence,
  evidenceFrom,
  factOf,
  isNotOnPlatform,
  type Reading,
  valueOf,
} from '../../cluster/reading.ts';
import { quorumOf } from '../../cluster/topology.ts';
import { preflightFailure, type PreflightFailure } from '../refusals.ts';
import { remediatorName } from '../remediators.ts';
import type { EtcdPreflightFailure } from './refusals.ts';

/** Checked before the API: without quorum the API is down too, but only as a symptom. */
export function checkQuorum(observation: EtcdObservation): EtcdPreflightFailure | undefined {
  const { masters, cluster } = observation;
  const clusterView = clusterViewOf(observation);
  const { voters } = clusterView;
  // Without a member list, assume one member per master.
  const count = voters.length > 0 ? voters.length : masters.length;
  const dead =
    voters.length > 0
      ? voters.filter((member) => isDead(member, clusterView, masters)).length
      : masters.filter(({ view }) => valueOf(view.read)?.healthy === false).length;
  if (count === 0 || count - dead >= quorumOf(count)) return undefined;
  const because = `etcd in ${cluster} has no quorum: at most ${count - dead} of ${count} voters respond, and ${quorumOf(count)} are needed`;
  return preflightFailure('QuorumLost', because, readFacts(observation));
}

/** No survivor can reach the member; or, if there is no other survivor, its own read fails. */
function isDead(member: EtcdMember, { survivors }: ClusterView, masters: EtcdMaster[]): boolean {
  const results = survivors
    .filter(({ memberId }) => memberId !== member.id)
    .map(({ master }) => valueOf(master.view.reach)?.find(({ memberId }) => memberId === member.id)?.healthy);
  if (results.length > 0) return results.every((healthy) => healthy === false);
  const host = masters.find((master) => membersAt(master, [member]).length > 0);
  return host !== undefined && valueOf(host.view.read)?.healthy === false;
}

/** Checks that all required data was read, and reports everything missing together. */
export function checkRequiredReadings(observation: EtcdObservation): EtcdPreflightFailure | undefined {
  const missing = checkReadings(observation);
  // The API server of a member that has formed its own cluster rejects cpr's requests, which is only a symptom.
  const disagreement = missing && clusterViewOf(observation).disagreement;
  return disagreement === undefined
    ? missing
    : preflightFailure(
        'SurvivorsDisagree',
        `the surviving members disagree: ${disagreement}`,
        readFacts(observation),
      );
}

function checkReadings(observation: EtcdObservation): EtcdPreflightFailure | undefined {
  const { api, cluster, masters } = observation;
  if (!api.known)
    return preflightFailure(
      'ApiUnreachable',
      `the API of ${cluster} is unreachable, both directly and through the masters`,
      [factOf(api, 'API', () => '')],
    );
  if (masters.length < 3) {
    const evidence = [{ fact: `masters of ${cluster}: ${namesOf(masters)}`, source: 'clusters.yaml' }];
    return preflightFailure(
      'EvidenceIncomplete',
      'the inventory lists fewer than three masters, and others may exist',
      evidence,
    );
  }
  const unread = unreadFacts([
    ['etcds/cluster', observation.operator],
    ['ClusterVersion', observation.version],
    ['MachineConfigPools', observation.pools],
    ['Infrastructure', observation.topology],
    ['MachineHealthChecks and NodeHealthChecks', observation.remediators],
    ...masters.flatMap(({ name, node, pod }): NamedReading[] => [
      [`Node ${name}`, node],
      [`pod etcd-${name}`, pod],
    ]),
  ]);
  return unread.length === 0
    ? undefined
    : preflightFailure('EvidenceIncomplete', 'some data required for the decision could not be read', unread);
}

/** How each unsupported topology differs. */
const otherTopologies: Record<string, string> = {
  SingleReplica: 'has a single node, so its member can only be restored from a backup',
  DualReplica:
    'has two nodes with fencing: Pacemaker runs etcd there and recovers its members (check with `sudo pcs status` on a node)',
  HighlyAvailableArbiter: "has an arbiter, and the etcd operator's behavior there has not been measured",
  External: 'is hosted by another cluster, including its etcd',
};

/**
 * Runs before the quorum check, unless the cluster has an arbiter. In the other unsupported topologies, etcd does not
 * run in the observed pods, or has too few members for a quorum check.
 */
export function checkTopology({ topology }: EtcdObservation): EtcdPreflightFailure | undefined {
  const name = valueOf(topology)?.controlPlane;
  if (name === undefined || name === 'HighlyAvailable') return undefined;
  const because = `the control plane ${otherTopologies[name] ?? 'has a topology that this recovery does not recognize'}`;
  return preflightFailure('TopologyNotSupported', because, [
    factOf(topology, 'controlPlaneTopology', ({ controlPlane }) => controlPlane),
  ]);
}

export function hasArbiter({ topology }: EtcdObservation): boolean {
  return valueOf(topology)?.controlPlane === 'HighlyAvailableArbiter';
}

export function kindOf({
  version,
  operator,
}: EtcdObservation): { kind: OperatorKind | undefined } | EtcdPreflightFailure {
  if (isNotOnPlatform(operator)) return { kind: undefined };
  const release = valueOf(version);
  const seen = valueOf(operator);
  const found =
    release && seen
      ? operatorKind(release.version, seen)
      : { unsupported: 'the release or the operator could not be read' };
  if ('kind' in found) return found;
  return preflightFailure(
    'UnsupportedRelease',
    `the behavior of this cluster's etcd operator is unknown: ${found.unsupported}`,
    [factOf(version, 'ClusterVersion', (value) => value.version)],
  );
}

export interface OverrideOwnerRef {
  workflow: string;
  run: string;
}

export function checkOperator(
  { operator }: EtcdObservation,
  owner: OverrideOwnerRef | undefined,
): EtcdPreflightFailure | undefined {
  const seen = valueOf(operator);
  if (!seen) return undefined;
  const { source } = operator;
  if (seen.managementState !== 'Managed') {
    return preflightFailure(
      'OperatorUnmanaged',
      'the etcd operator is not managed, so it would not perform its part of the recovery',
      [{ fact: `managementState: ${seen.managementState}`, source }],
    );
  }
  const { lease } = seen;
  if (lease.state === 'free') return undefined;
  if (lease.state === 'foreign') {
    const because = 'the override that disables the operator’s quorum guard was set outside this run';
    return preflightFailure('ForeignOverride', because, evidenceFrom(source, lease.evidence));
  }
  const { owner: held, deadline } = lease.lease;
  if (owner && held.workflow === owner.workflow && held.run === owner.run) return undefined;
  const fact = `temporary override by ${held.workflow} (run ${held.run}) until ${deadline}`;
  return preflightFailure('ForeignOverride', 'another run set the override and has not reverted it', [
    { fact, source },
  ]);
}

/** Rebooting a master while another member is missing could break quorum. */
export function checkRemediation({
  remediators,
  masters,
}: EtcdObservation): EtcdPreflightFailure | undefined {
  const inProgress = (valueOf(remediators) ?? []).flatMap((one) =>
    (one.remediates ?? [])
      .filter((node) => masters.some(({ name }) => name === node))
      .map((node) => ({ fact: `${remediatorName(one)} is remediating ${node}`, source: remediators.source })),
  );
  if (inProgress.length === 0) return undefined;
  const because = 'a health check is remediating a master, which may be rebooted at any moment';
  return preflightFailure('RemediationInProgress', because, inProgress);
}

export function checkSurvivorsAgree({
  clusterView,
  memberStates,
}: Assessment): EtcdPreflightFailure | undefined {
  const mixed = memberStates.find(({ state }) => state === 'mixed');
  const why = clusterView.disagreement ?? (mixed && `only some can reach the member on ${mixed.master.name}`);
  if (why === undefined) return undefined;
  return preflightFailure(
    'SurvivorsDisagree',
    `the surviving members disagree: ${why}`,
    memberStateFacts(memberStates),
  );
}

/** Above this fraction of the quota, there may be no space for the recovery's writes. */
const fullAt = 0.85;

export function checkAlarms({ clusterView }: Assessment): EtcdPreflightFailure | undefined {
  for (const { master } of clusterView.survivors) {
    const { alarms, status } = master.view;
    const types = (valueOf(alarms) ?? []).map(({ type }) => type);
    const evidence = alarmFacts(alarms);
    if (types.includes('CORRUPT'))
      return preflightFailure('EtcdDataCorrupt', 'etcd has raised the CORRUPT alarm', evidence);
    if (types.includes('NOSPACE'))
      return preflightFailure('EtcdOutOfSpace', 'etcd has raised the NOSPACE alarm', evidence);
    if (types.length > 0)
      return preflightFailure('EvidenceIncomplete', 'etcd has raised an unknown alarm', evidence);
    const { dbSizeBytes = 0, dbQuotaBytes } = valueOf(status) ?? {};
    if (dbQuotaBytes !== undefined && dbSizeBytes >= fullAt * dbQuotaBytes) {
      const fact = `database on ${master.name}: ${dbSizeBytes} of ${dbQuotaBytes} bytes`;
      return preflightFailure('EtcdOutOfSpace', 'the database has almost reached its quota', [
        { fact, source: status.source },
      ]);
    }
  }
  return undefined;
}

export function alarmFacts(alarms: MemberView['alarms']): Evidence[] {
  const facts = (valueOf(alarms) ?? []).map(({ memberId, type }) => `alarm ${type} on member ${memberId}`);
  return evidenceFrom(alarms.source, facts);
}

/** Nothing is changed without a verified snapshot, so one of these masters must be able to verify it. */
export function checkSnapshotTools(
  masters: [name: string, seen: Reading<{ image?: EtcdImage }>][],
): PreflightFailure<'EtcdToolMissing'> | undefined {
  const evidence = masters.flatMap(([name, seen]) => {
    const problem = snapshotToolProblem(valueOf(seen)?.image);
    return problem === undefined ? [] : { fact: `${name}: ${problem}`, source: seen.source };
  });
  if (evidence.length < masters.length) return undefined;
  return preflightFailure('EtcdToolMissing', 'no healthy master has etcdutl to verify a snapshot', evidence);
}
