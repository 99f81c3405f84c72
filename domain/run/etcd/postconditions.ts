import { hostsOf, includesHost } from '../../cluster/etcd/addresses.ts';
import { assess, type Assessment } from '../../cluster/etcd/assessment/assess.ts';
import { hasStarted, membersWithoutMaster } from '../../cluster/etcd/assessment/cluster-view.ts';
import { memberStateText } from '../../cluster/etcd/assessment/member-state.ts';
import { certificateFaults } from '../../cluster/etcd/certificates.ts';
import { type NamedReading, unreadFacts } from '../../cluster/etcd/facts.ts';
import { overrideKey } from '../../cluster/etcd/names.ts';
import type { EtcdObservation } from '../../cluster/etcd/observation.ts';
import type { EtcdOperator } from '../../cluster/etcd/operator/operator.ts';
import type { Rollout } from '../../cluster/etcd/operator/rollout.ts';
import { valueOf } from '../../cluster/reading.ts';
import { perPlatform } from '../../platform/index.ts';
import { evaluatePostconditions, faultOf, type VerificationResult } from '../postconditions/postcondition.ts';
import { type GoalParameters, overridesForm } from './parameters.ts';

/** From `etcdctl endpoint hashkv --rev`. Hashes are comparable only at the same revision. */
export interface DataHash {
  memberId: string;
  revision: number;
  compactRevision: number;
  hash: string;
}

/**
 * Verifies that the cluster has recovered. A Ready pod is not enough, because its probe does not need quorum, and
 * ClusterOperator/etcd lags by ten minutes.
 */
export function verifyEtcdRecovered(
  seen: EtcdObservation,
  hashes: DataHash[],
  { pins: params, raftGapAtMost }: { pins: GoalParameters; raftGapAtMost: number },
): VerificationResult {
  const observation = withoutDeferred(seen, params);
  const assessment = assess(observation);

  return evaluatePostconditions([
    { claim: 'all required data was read', fault: unreadFault(observation) },
    { claim: `this is cluster ${params.clusterId}`, fault: clusterFault(assessment, params) },
    {
      claim: `there are ${observation.masters.length} voters and no other members`,
      fault: votersFault(assessment),
    },
    { claim: 'every member is healthy and reachable from all the others', fault: healthFault(assessment) },
    { claim: memberClaim(params), fault: memberFault(assessment, params) },
    {
      claim: 'there is one leader, one term, and little replication lag',
      fault: raftFault(assessment, raftGapAtMost),
    },
    { claim: 'there are no alarms', fault: alarmFault(observation) },
    { claim: 'all members have the same data at the same revision', fault: hashFault(assessment, hashes) },
    ...platformPostconditions(observation)(assessment, params),
  ]);
}

/** Leaves out the deferred masters, except those on which etcd has started since the plan was made. */
export function withoutDeferred(observation: EtcdObservation, { deferred }: GoalParameters): EtcdObservation {
  const masters = observation.masters.filter(
    ({ name, view }) => !deferred?.includes(name) || view.self.known,
  );
  return { ...observation, masters };
}

const platformPostconditions = perPlatform({
  openshift: ofOperator,
  kubeadm: ({ observation }: Assessment, params: GoalParameters) => [nodeIsReady(observation, params)],
});

/** The kubelet may use only the local API server, which uses only this member. */
function nodeIsReady({ masters }: EtcdObservation, { target }: GoalParameters) {
  const master = masters.find(({ name }) => name === target.node);
  const isReady =
    valueOf(master?.node)?.ready === 'True' &&
    valueOf(master?.kubelet)?.authenticates &&
    valueOf(master?.host)?.apiServerReady;
  return {
    claim: `Node ${target.node} and its API server are ready`,
    fault: isReady ? undefined : 'not yet',
  };
}

export function ofOperator(assessment: Assessment, params: GoalParameters) {
  const { observation } = assessment;
  return [
    {
      claim: `the certificates of ${params.target.node} cover its addresses`,
      fault: certificateFault(observation, params),
    },
    { claim: 'the operator has settled', fault: operatorFault(assessment) },
    { claim: 'every etcd pod lists every voter as an endpoint', fault: endpointsFault(assessment) },
    { claim: 'no override remains', fault: overrideFault(valueOf(observation.operator), params) },
  ];
}

/** Most postconditions are trivially true for an empty list, so every reading must have succeeded. */
function unreadFault({ masters, operator }: EtcdObservation): string | undefined {
  const unread = unreadFacts([
    ['etcds/cluster', operator],
    ...masters.flatMap(({ name, node, view, certificates }): NamedReading[] => [
      [`Node ${name}`, node],
      [`certificates of ${name}`, certificates],
      [`member list from ${name}`, view.members],
      [`member reachability from ${name}`, view.reach],
      [`status of ${name}`, view.status],
      [`alarms of ${name}`, view.alarms],
    ]),
  ]);
  return faultOf(unread.map(({ fact }) => fact));
}

function clusterFault({ clusterView }: Assessment, { clusterId }: GoalParameters): string | undefined {
  return (
    clusterView.disagreement ??
    (clusterView.clusterId === clusterId ? undefined : `the cluster ID is ${clusterView.clusterId}`)
  );
}

export function votersFault({ clusterView, observation: { masters } }: Assessment): string | undefined {
  const pending = clusterView.members.filter((member) => member.learner || !hasStarted(member));
  return faultOf([
    ...(clusterView.voters.length === masters.length ? [] : [`${clusterView.voters.length} voters`]),
    ...pending.map(({ id }) => `${id} is a learner or has not started`),
    ...membersWithoutMaster(clusterView.members, masters).map(
      ({ id }) => `${id} does not match any master's address`,
    ),
  ]);
}

function healthFault({ memberStates, clusterView }: Assessment): string | undefined {
  const responded = clusterView.survivors.map(({ master }) => master.name);
  return faultOf([
    ...memberStates
      .filter(({ state }) => state !== 'healthy')
      .map((one) => `${one.master.name}: ${memberStateText[one.state]}`),
    ...memberStates
      .filter(({ master }) => !responded.includes(master.name))
      .map(({ master }) => `${master.name} did not respond directly`),
  ]);
}

function memberClaim({ strategy, target }: GoalParameters): string {
  const where = `a voter is at ${target.addresses.join(' or ')}`;
  if (!target.member) return where;
  return strategy === 'replace'
    ? `${where}, and member ${target.member.id} is not in any member list`
    : `${where}, and it is still member ${target.member.id}`;
}

/** Compares IDs, not names: the old member has the same name and may still be listed. */
function memberFault(
  { clusterView, observation }: Assessment,
  { target, strategy }: GoalParameters,
): string | undefined {
  const there = clusterView.voters.filter(({ peerUrls }) =>
    hostsOf(peerUrls).some((host) => includesHost(target.addresses, host)),
  );
  const [only] = there;
  if (!only || there.length > 1) return `${there.length} voters are at that address`;
  const { member } = target;
  if (!member) return undefined;
  if (strategy !== 'replace') return only.id === member.id ? undefined : `the voter is member ${only.id}`;
  const lists = observation.masters.filter(({ view }) =>
    (valueOf(view.members) ?? []).some(({ id }) => id === member.id),
  );
  return faultOf(lists.map(({ name }) => `${name} still lists ${member.id}`));
}

function raftFault({ observation: { masters } }: Assessment, gapAtMost: number): string | undefined {
  const states = masters.flatMap(({ view }) => valueOf(view.status) ?? []);
  const leaders = new Set(states.map(({ leader }) => leader));
  const terms = new Set(states.map(({ raftTerm }) => raftTerm));
  const indexes = states.flatMap(({ raftIndex, raftAppliedIndex }) => [raftIndex, raftAppliedIndex]);
  const gap = Math.max(...indexes) - Math.min(...indexes);
  return faultOf([
    ...(leaders.size === 1 && !leaders.has('0') ? [] : [`leaders ${[...leaders].join(', ') || 'none'}`]),
    ...(terms.size === 1 ? [] : [`terms ${[...terms].join(', ') || 'none'}`]),
    ...(gap <= gapAtMost ? [] : [`${gap} entries apart`]),
    ...states.flatMap(({ errors }) => errors),
  ]);
}

function alarmFault({ masters }: EtcdObservation): string | undefined {
  const alarms = masters.flatMap(({ view }) => valueOf(view.alarms) ?? []);
  return faultOf([...new Set(alarms.map(({ type, memberId }) => `${type} on member ${memberId}`))]);
}

function hashFault({ clusterView }: Assessment, hashes: DataHash[]): string | undefined {
  const missing = clusterView.voters.filter(({ id }) => !hashes.some(({ memberId }) => memberId === id));
  if (missing.length > 0 || hashes.length === 0)
    return `no hash from ${missing.map(({ id }) => id).join(', ') || 'any member'}`;
  const same = new Set(
    hashes.map(
      ({ revision, compactRevision, hash }) => `${hash} at ${revision}, compacted at ${compactRevision}`,
    ),
  );
  return same.size === 1 ? undefined : `the hashes differ: ${[...same].join('; ')}`;
}

function certificateFault({ masters, at }: EtcdObservation, { target }: GoalParameters): string | undefined {
  const master = masters.find(({ name }) => name === target.node);
  return master ? faultOf(certificateFaults(master, at).map(({ fact }) => fact)) : 'the node is not a master';
}

/** Only the conditions that this recovery affects. Others may have been Degraded for unrelated reasons. */
const settled: Record<string, 'True' | 'False'> = {
  EtcdMembersDegraded: 'False',
  EtcdMembersProgressing: 'False',
  EtcdMembersAvailable: 'True',
  RevisionControllerDegraded: 'False',
  EtcdEndpointsDegraded: 'False',
  EtcdCertSignerControllerDegraded: 'False',
  ClusterMemberControllerDegraded: 'False',
  NodeInstallerDegraded: 'False',
  NodeInstallerProgressing: 'False',
  StaticPodsDegraded: 'False',
  GuardControllerDegraded: 'False',
};

function operatorFault({ rollOut, observation: { operator } }: Assessment): string | undefined {
  return operator.known ? faultOf(unsettledIn(operator.value, rollOut)) : 'etcds/cluster could not be read';
}

/**
 * A promotion is followed by one or two more revisions, each of which restarts every member. Until they start, the
 * operator looks settled, but its pods do not yet list the new member as an endpoint.
 */
function endpointsFault({ clusterView, observation: { masters } }: Assessment): string | undefined {
  const voters = clusterView.voters.flatMap(({ peerUrls }) => hostsOf(peerUrls)).toSorted();
  const behind = masters.filter(({ pod }) => {
    const seen = valueOf(pod);
    const endpoints = seen?.state === 'present' ? (seen.env['ALL_ETCD_ENDPOINTS'] ?? '') : '';
    return hostsOf(endpoints.split(',')).toSorted().join() !== voters.join();
  });
  return faultOf(behind.map(({ name }) => `the endpoints of etcd-${name} differ from ${voters.join(', ')}`));
}

/** What the operator's status reports as unfinished; empty if it has settled. */
export function unsettledIn({ conditions }: EtcdOperator, rollOut: Rollout | undefined): string[] {
  const wrong = conditions.filter(
    ({ type, status }) => settled[type] !== undefined && settled[type] !== status,
  );
  return [
    ...(rollOut?.state === 'settled'
      ? []
      : [`not at the latest revision: ${rollOut?.behind.join(', ') || 'a node is being updated'}`]),
    ...wrong.map(({ type, message }) => (message === '' ? type : `${type}: ${message}`)),
  ];
}

function overrideFault(
  operator: EtcdOperator | undefined,
  { overrides: before }: GoalParameters,
): string | undefined {
  if (!operator) return 'etcds/cluster could not be read';
  if (operator.lease.state !== 'free') return `${overrideKey} is still set`;
  const leftEmpty = overridesForm(operator.overrides) === 'empty' && before === 'absent';
  return leftEmpty ? 'unsupportedConfigOverrides is left empty, which blocks upgrades' : undefined;
}
