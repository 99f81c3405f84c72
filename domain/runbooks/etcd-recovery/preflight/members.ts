import { specMismatches } from '../../../cluster/etcd/addresses.ts';
import { type Assessment, targetOf } from '../../../cluster/etcd/assessment/assess.ts';
import { hasStarted, membersWithoutMaster } from '../../../cluster/etcd/assessment/cluster-view.ts';
import { memberStateFacts, type NamedReading, namesOf, unreadFacts } from '../../../cluster/etcd/facts.ts';
import type { EtcdMember } from '../../../cluster/etcd/observation.ts';
import { type Evidence, factOf, valueOf } from '../../../cluster/reading.ts';
import { checkVoterCount } from '../../../cluster/topology.ts';
import type { EtcdPreflightFailure } from '../../../run/etcd/refusals.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import { listOf } from '../../../text.ts';

export function checkTarget(
  assessment: Assessment,
  named: string | undefined,
): EtcdPreflightFailure | undefined {
  const { observation, memberStates, broken } = assessment;
  const { masters, cluster } = observation;
  const evidence = memberFacts(assessment);
  if (named !== undefined && !masters.some(({ name }) => name === named)) {
    const fact = `masters of ${cluster}: ${namesOf(masters)}`;
    return preflightFailure('UnknownNode', `${named} is not a master of ${cluster}`, [
      { fact, source: 'clusters.yaml' },
    ]);
  }
  const unclear = memberStates.find(({ state }) => state === 'unknown');
  if (unclear) {
    const because = `the health of etcd on ${unclear.master.name} could not be read from every surviving member`;
    return preflightFailure('EvidenceIncomplete', because, [...evidence, ...unreadViews(assessment)]);
  }
  if (broken.length > 1) {
    const names = namesOf(broken.map(({ master }) => master));
    return preflightFailure(
      'TwoMembersBad',
      `more than one member is unhealthy or missing: ${names}`,
      evidence,
    );
  }
  if (assessment.deferred.includes(named ?? '')) {
    const because = `${named} can be added only after ${namesOf(broken.map(({ master }) => master))}`;
    return preflightFailure('TwoMembersBad', because, evidence);
  }
  return checkCandidates(assessment, named, evidence);
}

function checkCandidates(
  assessment: Assessment,
  named: string | undefined,
  evidence: Evidence[],
): EtcdPreflightFailure | undefined {
  const { memberStates, broken, observation } = assessment;
  const claimed = memberStates.find(({ state }) => state === 'several');
  if (claimed) {
    return preflightFailure(
      'TwoCandidates',
      `multiple members use an address of ${claimed.master.name}`,
      evidence,
    );
  }
  const [target] = broken;
  if (target?.state === 'unmatched') {
    const because = `the member of ${target.master.name} cannot be identified: no peer URL matches a known current or former address of that node`;
    return preflightFailure('NoMemberMatches', because, evidence);
  }
  if (target) {
    const others = addressMismatches(assessment, target.master.name);
    const because = `etcd on ${target.master.name} is unhealthy, and another master also has an address mismatch`;
    if (others.length > 0) return preflightFailure('TwoCandidates', because, others);
  }
  if (!target || (named !== undefined && named !== target.master.name)) {
    if (memberStates.some(({ state }) => state === 'joining')) return undefined;
    const strays = membersWithoutMaster(unmatchedMembers(assessment), observation.masters);
    return target || strays.length === 0
      ? preflightFailure('EtcdHealthy', healthyBecause(named, observation.cluster), [
          ...evidence,
          ...addressMismatches(assessment),
        ])
      : preflightFailure('UnexpectedMemberCount', 'a listed member does not belong to any master', evidence);
  }
  return undefined;
}

function unmatchedMembers({ clusterView, memberStates }: Assessment): EtcdMember[] {
  return clusterView.members.filter((one) => !memberStates.some(({ member }) => member === one));
}

/** Includes the members that match no master, which may be the reason for the refusal. */
function memberFacts(assessment: Assessment): Evidence[] {
  const unmatched = unmatchedMembers(assessment).map(({ id, name, peerUrls }) => ({
    fact: `also listed: member ${id}, name "${name}", at ${peerUrls.join(', ')}`,
    source: 'member list of the surviving members',
  }));
  return [...memberStateFacts(assessment.memberStates), ...unmatched];
}

function healthyBecause(named: string | undefined, cluster: string): string {
  return named === undefined ? `every etcd member of ${cluster} is healthy` : `etcd on ${named} is healthy`;
}

/** Other masters whose pod spec contradicts their Node. Any of them could be the broken one. */
function addressMismatches({ observation: { masters } }: Assessment, except?: string): Evidence[] {
  return masters
    .filter(({ name }) => name !== except)
    .flatMap((master) => specMismatches(master, masters).filter(({ own }) => own))
    .map(({ what, source }) => ({ fact: what, source }));
}

function unreadViews({ observation: { masters } }: Assessment): Evidence[] {
  return unreadFacts(
    masters.flatMap(({ name, view }): NamedReading[] => [
      [`identity of etcd on ${name}`, view.self],
      [`member list from ${name}`, view.members],
      [`linearizable read on ${name}`, view.read],
      [`member reachability from ${name}`, view.reach],
    ]),
  );
}

/** Membership must not change while any member other than the target is not a voter on a master. */
export function checkLearners(assessment: Assessment): EtcdPreflightFailure | undefined {
  const { clusterView, memberStates } = assessment;
  const joining = memberStates.some(({ state }) => state === 'joining');
  const broken = memberStates.some(({ state }) => ['bad', 'absent'].includes(state));
  const pending = clusterView.members.filter((member) => member.learner || !hasStarted(member));
  if (pending.length === 0 || (joining && !broken && pending.length === 1)) return undefined;
  const named = listOf(pending.map(({ id, peerUrls }) => `${id} at ${peerUrls.join(', ')}`));
  return preflightFailure(
    'LearnerInTheWay',
    `a member that is still a learner or has not started blocks the recovery: ${named}`,
    memberFacts(assessment),
  );
}

export function checkMemberCount(assessment: Assessment): EtcdPreflightFailure | undefined {
  const { clusterView, memberStates, observation } = assessment;
  const target = targetOf(assessment);
  // Masters are deferred only while every voter is healthy, so none is removed.
  if (!target || assessment.deferred.length > 0) return undefined;
  const healthy = memberStates.filter(({ state }) => state === 'healthy').length;
  const count = { voters: clusterView.voters.length, healthy };
  const because = checkVoterCount(
    count,
    observation.masters.length,
    target.state.state === 'bad' ? 'listed' : 'removed',
  );
  return because === undefined
    ? undefined
    : preflightFailure('UnexpectedMemberCount', because, memberFacts(assessment));
}

export function checkSurvivorHealth(
  { clusterView: { survivors }, observation }: Assessment,
  raftGapAtMost: number,
): EtcdPreflightFailure | undefined {
  const unread = unreadFacts(
    survivors.flatMap(({ master: { name, view, node, machine } }): NamedReading[] => [
      [`etcd status on ${name}`, view.status],
      [`etcd alarms on ${name}`, view.alarms],
      [`Node ${name}`, node],
      [`Machine of ${name}`, machine],
    ]),
  );
  if (unread.length > 0)
    return preflightFailure('EvidenceIncomplete', 'some queries to a surviving member failed', unread);

  const evidence = survivors.map(({ master: { name, view } }) =>
    factOf(view.status, `etcd on ${name}`, (status) =>
      [
        `leader ${status.leader}, term ${status.raftTerm}, index ${status.raftIndex}, applied ${status.raftAppliedIndex}`,
        ...status.errors,
      ].join('; '),
    ),
  );
  const states = survivors.flatMap(({ master }) => valueOf(master.view.status) ?? []);
  const leaders = new Set(states.map(({ leader }) => leader));
  const led = survivors.some(({ memberId }) => leaders.has(memberId));
  if (leaders.size !== 1 || new Set(states.map(({ raftTerm }) => raftTerm)).size !== 1 || !led) {
    return preflightFailure(
      'LeaderUnclear',
      'the surviving members do not agree on a term and on a leader among them',
      evidence,
    );
  }
  const indexes = states.flatMap(({ raftIndex, raftAppliedIndex }) => [raftIndex, raftAppliedIndex]);
  const gap = Math.max(...indexes) - Math.min(...indexes);
  if (gap > raftGapAtMost || states.some(({ errors, learner }) => errors.length > 0 || learner)) {
    return preflightFailure('SurvivorLagging', 'a surviving member is lagging or reports errors', evidence);
  }
  const down = observation.masters.find(
    ({ name, node }) =>
      survivors.some(({ master }) => master.name === name) && valueOf(node)?.ready !== 'True',
  );
  if (down)
    return preflightFailure('OtherMasterUnhealthy', `Node ${down.name} is not Ready`, [nodeFact(down)]);
  const leaving = survivors.find(({ master: { machine } }) => {
    const seen = valueOf(machine);
    return seen?.state === 'present' && seen.deleting;
  });
  if (!leaving) return undefined;
  const { name, machine } = leaving.master;
  return preflightFailure(
    'OtherMasterUnhealthy',
    `the Machine of ${name} is being deleted, along with its member`,
    [factOf(machine, `Machine of ${name}`, () => 'deletionTimestamp is set')],
  );
}

/** Every member reported as healthy must have responded directly: at least two, unless there is only one voter. */
export function checkSurvivorsResponded(assessment: Assessment): EtcdPreflightFailure | undefined {
  const { clusterView, memberStates } = assessment;
  const responded = new Set(clusterView.survivors.map(({ master }) => master.name));
  const unqueried = memberStates.filter(
    ({ state, master }) => state === 'healthy' && !responded.has(master.name),
  );
  const needed = assessment.deferred.length > 0 ? clusterView.voters.length : 2;
  if (unqueried.length === 0 && responded.size >= needed) return undefined;
  const names = namesOf(unqueried.map(({ master }) => master));
  return preflightFailure(
    'EvidenceIncomplete',
    `some surviving members could not be queried directly: ${names}`,
    memberFacts(assessment),
  );
}

export function nodeFact({ name, node }: Assessment['observation']['masters'][number]): Evidence {
  return factOf(node, `Node ${name}`, ({ ready, readyReason }) =>
    readyReason === '' ? `Ready=${ready}` : `Ready=${ready} (${readyReason})`,
  );
}
