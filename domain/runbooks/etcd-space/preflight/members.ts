import { unreadFacts } from '../../../cluster/etcd/facts.ts';
import type { EtcdMember, MemberView } from '../../../cluster/etcd/member.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, factOf, type Reading, valueOf } from '../../../cluster/reading.ts';
import { toleranceOf } from '../../../cluster/topology.ts';
import { alarmFacts } from '../../../run/etcd/preflight.ts';
import { preflightFailure } from '../../../run/refusals.ts';
import { listOf } from '../../../text.ts';
import type { SpacePreflightFailure } from '../refusals.ts';

/** Any member reports the alarms of all members, but only while there is quorum. */
export function checkAlarms({ masters, cluster }: Observation): SpacePreflightFailure | undefined {
  const reported = masters.flatMap(({ member }) => (member?.alarms.known ? [member.alarms] : []));
  if (reported.length === 0) {
    const because = `could not read the etcd alarms of ${cluster}`;
    return preflightFailure('EvidenceIncomplete', because, masters.map(unreadAlarms));
  }
  const raised = reported.flatMap(({ value }) => value.map(({ type }) => type));
  const evidence = reported.flatMap(alarmFacts);
  if (raised.includes('CORRUPT'))
    return preflightFailure('EtcdDataCorrupt', 'etcd has raised the CORRUPT alarm', evidence);
  if (raised.includes('OTHER'))
    return preflightFailure('EvidenceIncomplete', 'etcd has raised an unknown alarm', evidence);
  if (raised.includes('NOSPACE')) return undefined;
  const noAlarms = reported.map(({ source }) => ({ fact: 'no alarms listed', source }));
  return preflightFailure('EtcdHasRoom', 'etcd has no active alarms, so it accepts writes', noAlarms);
}

function unreadAlarms({ name, member, etcd }: MasterObservation): Evidence {
  return member ? factOf(member.alarms, `alarms from ${name}`, () => '') : notQueriedFact(name, etcd);
}

function notQueriedFact(name: string, etcd: Reading<unknown>): Evidence {
  return factOf(etcd, `etcd on ${name}`, () => 'the member was not queried');
}

interface QueriedMaster {
  name: string;
  view: MemberView;
}

/** The masters that were reached, and whose member does not respond. A refused connection shows only in `etcd`. */
export function failedMembersOf({ masters }: Observation): string[] {
  return masters
    .filter(({ member, etcd }) => (valueOf(member?.read) ?? valueOf(etcd))?.healthy === false)
    .map(({ name }) => name);
}

/** Every master has a voter in the same cluster, or one that is known to have failed. There are no other members. */
export function checkMembers(observation: Observation): SpacePreflightFailure | undefined {
  const { masters, cluster } = observation;
  const all = masters.flatMap(({ name, member }) => (member ? [{ name, view: member }] : []));
  const failed = failedMembersOf(observation);
  if (toleranceOf(masters.length, masters.length - failed.length) < 0) {
    const because = `etcd on ${listOf(failed)} is not responding, and the other members have no quorum`;
    return preflightFailure('EtcdMemberSilent', because, all.map(readFact));
  }
  const queried = all.filter(({ name }) => !failed.includes(name));
  const unread = [
    ...masters.flatMap(({ name, member, etcd }) => (member ? [] : [notQueriedFact(name, etcd)])),
    ...queried.flatMap(unreadFactsOf),
  ];
  if (unread.length > 0)
    return preflightFailure('EvidenceIncomplete', 'some etcd members could not be queried', unread);
  return checkMemberLists(queried, cluster, masters.length);
}

function readFact({ name, view }: QueriedMaster): Evidence {
  return factOf(view.read, `linearizable read on ${name}`, ({ healthy, detail }) =>
    healthy ? 'succeeded' : `failed (${detail})`,
  );
}

function unreadFactsOf({ name, view }: QueriedMaster): Evidence[] {
  return unreadFacts([
    [`linearizable read on ${name}`, view.read],
    [`identity of etcd on ${name}`, view.self],
    [`member list from ${name}`, view.members],
    [`etcd status on ${name}`, view.status],
  ]);
}

function checkMemberLists(
  queried: QueriedMaster[],
  cluster: string,
  masters: number,
): SpacePreflightFailure | undefined {
  const evidence = queried.map(listFact);
  const lists = queried.map(({ view }) => valueOf(view.members) ?? []);
  const clusters = new Set(queried.map(({ view }) => valueOf(view.self)?.clusterId));
  const responders = new Set(queried.map(({ view }) => valueOf(view.self)?.memberId));
  if (new Set(lists.map(listText)).size > 1 || clusters.size > 1 || responders.size < queried.length)
    return preflightFailure('SurvivorsDisagree', 'the members disagree about cluster membership', evidence);
  const [members = []] = lists;
  if (members.some(({ learner, clientUrls }) => learner || clientUrls.length === 0))
    return preflightFailure('LearnerInTheWay', 'a member is a learner or has never started', evidence);
  const isEach =
    members.length <= masters && members.filter(({ id }) => responders.has(id)).length === queried.length;
  if (isEach && masters !== 2) return undefined;
  const because = `etcd in ${cluster} has ${members.length} members and the inventory has ${masters} masters; they must match, and there must be one, or at least three`;
  return preflightFailure('UnexpectedMemberCount', because, evidence);
}

function listText(members: EtcdMember[]): string {
  return members
    .map(({ id, learner }) => `${id} ${learner}`)
    .sort()
    .join();
}

function listFact({ name, view }: QueriedMaster): Evidence {
  return factOf(view.members, `member list from ${name}`, (members) =>
    members
      .map(({ id, name: own, learner }) => `${own || 'not started'} ${id}${learner ? ' (learner)' : ''}`)
      .join(', '),
  );
}
