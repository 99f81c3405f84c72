import { hostsOf, includesHost } from '../cluster/etcd/addresses.ts';
import { assess, type Assessment } from '../cluster/etcd/assessment/assess.ts';
import { hasStarted, membersWithoutMaster } from '../cluster/etcd/assessment/survey.ts';
import { certificateFaults } from '../cluster/etcd/certificates.ts';
import { type NamedReading, unreadFacts } from '../cluster/etcd/facts.ts';
import { overrideKey } from '../cluster/etcd/names.ts';
import type { EtcdMaster, EtcdObservation } from '../cluster/etcd/observation.ts';
import type { EtcdOperator } from '../cluster/etcd/operator.ts';
import type { RollOut } from '../cluster/etcd/roll-out.ts';
import { valueOf } from '../cluster/reading.ts';
import { faultOf, prove, type Proved } from '../run/proof/claims.ts';
import { overridesForm } from './plan/pinning.ts';
import type { GoalPins } from './plan/pins.ts';

/** `etcdctl endpoint hashkv --rev`: hashes can be compared only at the same revision. */
export interface DataHash {
  memberId: string;
  revision: number;
  compactRevision: number;
  hash: string;
}

export interface EtcdProofExpected {
  pins: GoalPins;
  raftGapAtMost: number;
}

/**
 * The cluster has recovered. A Ready pod does not prove that, because its probe needs no quorum, and ClusterOperator/etcd is ten
 * minutes late.
 */
export function proveEtcdRecovered(
  observation: EtcdObservation,
  hashes: DataHash[],
  { pins, raftGapAtMost }: EtcdProofExpected,
): Proved {
  const assessment = assess(observation);
  const target = observation.masters.find(({ name }) => name === pins.target.node);
  return prove([
    { claim: 'everything was read', fault: unreadFault(observation) },
    { claim: `this is cluster ${pins.clusterId}`, fault: clusterFault(assessment, pins) },
    {
      claim: `there are ${observation.masters.length} voters and nobody else`,
      fault: votersFault(assessment),
    },
    { claim: 'every member is healthy as every other reaches it', fault: healthFault(assessment) },
    { claim: memberClaim(pins), fault: memberFault(assessment, pins) },
    { claim: 'one leader, one term, a small gap', fault: raftFault(assessment, raftGapAtMost) },
    { claim: 'no alarm is raised', fault: alarmFault(observation) },
    { claim: 'all members hold the same data at one revision', fault: hashFault(assessment, hashes) },
    {
      claim: `the certificates of ${pins.target.node} name its addresses`,
      fault: target ? certificateFault(target, observation.at) : 'it is not among the masters',
    },
    { claim: 'the operator has settled', fault: operatorFault(assessment) },
    { claim: 'every etcd pod knows every voter', fault: endpointsFault(assessment) },
    { claim: 'no override is left', fault: overrideFault(valueOf(observation.operator), pins) },
  ]);
}

/** Most claims below would be true for an empty list, so everything must have been read. */
function unreadFault({ masters, operator }: EtcdObservation): string | undefined {
  const unread = unreadFacts([
    ['etcds/cluster', operator],
    ...masters.flatMap(({ name, node, view, certificates }): NamedReading[] => [
      [`Node ${name}`, node],
      [`certificates of ${name}`, certificates],
      [`members as ${name} lists them`, view.members],
      [`members as ${name} reaches them`, view.reach],
      [`status of ${name}`, view.status],
      [`alarms of ${name}`, view.alarms],
    ]),
  ]);
  return faultOf(unread.map(({ fact }) => fact));
}

function clusterFault({ survey }: Assessment, { clusterId }: GoalPins): string | undefined {
  return survey.disagreement ?? (survey.clusterId === clusterId ? undefined : `it is ${survey.clusterId}`);
}

function votersFault({ survey, observation: { masters } }: Assessment): string | undefined {
  const pending = survey.members.filter((member) => member.learner || !hasStarted(member));
  return faultOf([
    ...(survey.voters.length === masters.length ? [] : [`${survey.voters.length} voters`]),
    ...pending.map(({ id }) => `${id} is a learner or has not started`),
    ...membersWithoutMaster(survey.members, masters).map(({ id }) => `${id} is at no master's address`),
  ]);
}

function healthFault({ standings, survey }: Assessment): string | undefined {
  const asked = survey.survivors.map(({ master }) => master.name);
  return faultOf([
    ...standings
      .filter(({ standing }) => standing !== 'healthy')
      .map((one) => `${one.master.name} is ${one.standing}`),
    ...standings
      .filter(({ master }) => !asked.includes(master.name))
      .map(({ master }) => `${master.name} did not answer itself`),
  ]);
}

function memberClaim({ strategy, target }: GoalPins): string {
  const where = `a voter is at ${target.addresses.join(' or ')}`;
  if (!target.member) return where;
  return strategy === 'replace'
    ? `${where}, and member ${target.member.id} is listed by nobody`
    : `${where}, and it is still member ${target.member.id}`;
}

/** By the pinned id and not by name: the old member has the same name, and may still be listed. */
function memberFault(
  { survey, observation }: Assessment,
  { target, strategy }: GoalPins,
): string | undefined {
  const there = survey.voters.filter(({ peerUrls }) =>
    hostsOf(peerUrls).some((host) => includesHost(target.addresses, host)),
  );
  const [only] = there;
  if (!only || there.length > 1) return `${there.length} voters are there`;
  const { member } = target;
  if (!member) return undefined;
  if (strategy !== 'replace') return only.id === member.id ? undefined : `it is ${only.id}`;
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
  return faultOf([...new Set(alarms.map(({ type, memberId }) => `${type} of ${memberId}`))]);
}

function hashFault({ survey }: Assessment, hashes: DataHash[]): string | undefined {
  const missing = survey.voters.filter(({ id }) => !hashes.some(({ memberId }) => memberId === id));
  if (missing.length > 0 || hashes.length === 0)
    return `no hash of ${missing.map(({ id }) => id).join(', ') || 'any member'}`;
  const same = new Set(
    hashes.map(
      ({ revision, compactRevision, hash }) => `${hash} at ${revision}, compacted at ${compactRevision}`,
    ),
  );
  return same.size === 1 ? undefined : `they differ: ${[...same].join('; ')}`;
}

function certificateFault(target: EtcdMaster, at: string): string | undefined {
  return faultOf(certificateFaults(target, at).map(({ fact }) => fact));
}

/** The conditions that this recovery affects: others may have been Degraded for weeks for reasons of their own. */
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
 * After a promotion one or two more revisions follow, and each restarts every member. Until the operator begins with them it looks
 * settled, but its pods still lack the new member among their endpoints.
 */
function endpointsFault({ survey, observation: { masters } }: Assessment): string | undefined {
  const voters = survey.voters.flatMap(({ peerUrls }) => hostsOf(peerUrls)).toSorted();
  const behind = masters.filter(({ pod }) => {
    const seen = valueOf(pod);
    const endpoints = seen?.state === 'present' ? (seen.env['ALL_ETCD_ENDPOINTS'] ?? '') : '';
    return hostsOf(endpoints.split(',')).toSorted().join() !== voters.join();
  });
  return faultOf(behind.map(({ name }) => `etcd-${name} has other endpoints than ${voters.join(', ')}`));
}

/** What the operator's status says is not done yet; empty: it has settled. */
export function unsettledIn({ conditions }: EtcdOperator, rollOut: RollOut | undefined): string[] {
  const wrong = conditions.filter(
    ({ type, status }) => settled[type] !== undefined && settled[type] !== status,
  );
  return [
    ...(rollOut?.state === 'settled'
      ? []
      : [`not at its newest revision: ${rollOut?.behind.join(', ') || 'a node is being worked on'}`]),
    ...wrong.map(({ type, message }) => `${type}${message === '' ? '' : `: ${message}`}`),
  ];
}

function overrideFault(
  operator: EtcdOperator | undefined,
  { overrides: before }: GoalPins,
): string | undefined {
  if (!operator) return 'etcds/cluster could not be read';
  if (operator.lease.state !== 'free') return `${overrideKey} is still set`;
  const leftEmpty = overridesForm(operator.overrides) === 'empty' && before === 'absent';
  return leftEmpty ? 'unsupportedConfigOverrides is left empty, which blocks upgrades' : undefined;
}
