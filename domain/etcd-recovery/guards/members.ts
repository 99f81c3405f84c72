import { type Assessment, targetOf } from '../../cluster/etcd/assessment/assess.ts';
import { countObjection } from '../../cluster/etcd/assessment/quorum.ts';
import { hasStarted, membersWithoutMaster } from '../../cluster/etcd/assessment/survey.ts';
import { type NamedReading, namesOf, standingFacts, unreadFacts } from '../../cluster/etcd/facts.ts';
import { specMismatches } from '../../cluster/etcd/mismatch.ts';
import { type Evidence, factOf, valueOf } from '../../cluster/reading.ts';
import { objection } from '../../run/refusals.ts';
import type { EtcdObjection } from '../refusals.ts';

export function targetObjection(
  assessment: Assessment,
  named: string | undefined,
): EtcdObjection | undefined {
  const { observation, standings, broken } = assessment;
  const { masters, cluster } = observation;
  const evidence = standingFacts(standings);
  if (named !== undefined && !masters.some(({ name }) => name === named)) {
    const fact = `masters of ${cluster}: ${namesOf(masters)}`;
    return objection('UnknownNode', `${named} is not a master of ${cluster}`, [
      { fact, source: 'clusters.yaml' },
    ]);
  }
  const unclear = standings.find(({ standing }) => standing === 'unknown');
  if (unclear) {
    const because = `the health of etcd on ${unclear.master.name} could not be read from every surviving member`;
    return objection('EvidenceIncomplete', because, [...evidence, ...unreadViews(assessment)]);
  }
  if (broken.length > 1) {
    const names = namesOf(broken.map(({ master }) => master));
    return objection('TwoMembersBad', `more than one member is unhealthy or missing: ${names}`, evidence);
  }
  return candidateObjection(assessment, named, evidence);
}

function candidateObjection(
  assessment: Assessment,
  named: string | undefined,
  evidence: Evidence[],
): EtcdObjection | undefined {
  const { standings, broken, observation } = assessment;
  const claimed = standings.find(({ standing }) => standing === 'several');
  if (claimed) {
    return objection('TwoCandidates', `multiple members use an address of ${claimed.master.name}`, evidence);
  }
  const [target] = broken;
  if (target?.standing === 'unmatched') {
    const because = `the member of ${target.master.name} cannot be identified: no peer URL matches a known current or former address of that node`;
    return objection('NoMemberMatches', because, evidence);
  }
  if (target) {
    const others = disagreeing(assessment, target.master.name);
    if (others.length > 0) {
      return objection(
        'TwoCandidates',
        `etcd on ${target.master.name} is unhealthy, and another master also has an address mismatch`,
        others,
      );
    }
  }
  if (!target || (named !== undefined && named !== target.master.name)) {
    if (standings.some(({ standing }) => standing === 'joining')) return undefined;
    const known = standings.map(({ member }) => member);
    const strays = membersWithoutMaster(assessment.survey.members, observation.masters).filter(
      (one) => !known.includes(one),
    );
    return target || strays.length === 0
      ? objection('EtcdHealthy', healthyBecause(named, observation.cluster), [
          ...evidence,
          ...disagreeing(assessment),
        ])
      : objection('UnexpectedMemberCount', 'a listed member does not belong to any master', evidence);
  }
  return undefined;
}

function healthyBecause(named: string | undefined, cluster: string): string {
  return named === undefined ? `every etcd member of ${cluster} is healthy` : `etcd on ${named} is healthy`;
}

/** Other masters whose pod spec contradicts their Node. Any of them could be the broken one. */
function disagreeing({ observation: { masters } }: Assessment, except?: string): Evidence[] {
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
export function learnerObjection({ survey, standings }: Assessment): EtcdObjection | undefined {
  const joining = standings.some(({ standing }) => standing === 'joining');
  const broken = standings.some(({ standing }) => ['bad', 'absent'].includes(standing));
  const pending = survey.members.filter((member) => member.learner || !hasStarted(member));
  if (pending.length === 0 || (joining && !broken && pending.length === 1)) return undefined;
  return objection(
    'LearnerInTheWay',
    'a member that is still a learner or has not started blocks the recovery',
    standingFacts(standings),
  );
}

export function countsObjection(assessment: Assessment): EtcdObjection | undefined {
  const { survey, standings, observation } = assessment;
  const target = targetOf(assessment);
  if (!target) return undefined;
  const healthy = standings.filter(({ standing }) => standing === 'healthy').length;
  const count = { voters: survey.voters.length, healthy };
  const because = countObjection(
    count,
    observation.masters.length,
    target.fault.member ? 'listed' : 'removed',
  );
  return because === undefined
    ? undefined
    : objection('UnexpectedMemberCount', because, standingFacts(standings));
}

export function fitnessObjection(
  { survey, observation, standings }: Assessment,
  raftGapAtMost: number,
): EtcdObjection | undefined {
  const silent = unaskedObjection({ survey, standings });
  if (silent) return silent;
  const { survivors } = survey;
  const unread = unreadFacts(
    survivors.flatMap(({ master: { name, view, node, machine } }): NamedReading[] => [
      [`etcd status on ${name}`, view.status],
      [`etcd alarms on ${name}`, view.alarms],
      [`Node ${name}`, node],
      [`Machine of ${name}`, machine],
    ]),
  );
  if (unread.length > 0)
    return objection('EvidenceIncomplete', 'some queries to a surviving member failed', unread);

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
    return objection(
      'LeaderUnclear',
      'the surviving members do not agree on a term and on a leader among them',
      evidence,
    );
  }
  const indexes = states.flatMap(({ raftIndex, raftAppliedIndex }) => [raftIndex, raftAppliedIndex]);
  const gap = Math.max(...indexes) - Math.min(...indexes);
  if (gap > raftGapAtMost || states.some(({ errors, learner }) => errors.length > 0 || learner)) {
    return objection('SurvivorLagging', 'a surviving member is lagging or reports errors', evidence);
  }
  const down = observation.masters.find(
    ({ name, node }) =>
      survivors.some(({ master }) => master.name === name) && valueOf(node)?.ready !== 'True',
  );
  if (down) return objection('OtherMasterUnhealthy', `Node ${down.name} is not Ready`, [nodeFact(down)]);
  const leaving = survivors.find(({ master: { machine } }) => {
    const seen = valueOf(machine);
    return seen?.state === 'present' && seen.deleting;
  });
  if (!leaving) return undefined;
  const { name, machine } = leaving.master;
  return objection('OtherMasterUnhealthy', `the Machine of ${name} is being deleted, along with its member`, [
    factOf(machine, `Machine of ${name}`, () => 'deletionTimestamp is set'),
  ]);
}

/** Every member reported as healthy must have responded directly, and there must be at least two. */
function unaskedObjection({
  survey,
  standings,
}: Pick<Assessment, 'survey' | 'standings'>): EtcdObjection | undefined {
  const asked = new Set(survey.survivors.map(({ master }) => master.name));
  const silent = standings.filter(
    ({ standing, master }) => standing === 'healthy' && !asked.has(master.name),
  );
  if (silent.length === 0 && asked.size >= 2) return undefined;
  const names = namesOf(silent.map(({ master }) => master));
  return objection(
    'EvidenceIncomplete',
    `some surviving members could not be queried directly: ${names}`,
    standingFacts(standings),
  );
}

export function nodeFact({ name, node }: Assessment['observation']['masters'][number]): Evidence {
  return factOf(node, `Node ${name}`, ({ ready, readyReason }) => `Ready=${ready} (${readyReason})`);
}
