import type { EtcdMember, MemberView } from '../../cluster/etcd/member.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, factOf, type Reading, valueOf } from '../../cluster/reading.ts';
import { objection } from '../../run/refusals.ts';
import { listOf } from '../../text.ts';
import type { SpaceObjection } from '../refusals.ts';

/** With fewer, the inventory may be incomplete, and etcd would be unavailable while a member is defragmented. */
const mastersAtLeast = 3;

/** Any member reports the alarms of all members, but only while there is quorum. */
export function alarmObjection({ masters, cluster }: Observation): SpaceObjection | undefined {
  const told = masters.flatMap(({ member }) => (member?.alarms.known ? [member.alarms] : []));
  if (told.length === 0) {
    const because = `could not read the etcd alarms of ${cluster}`;
    return objection('EvidenceIncomplete', because, masters.map(unreadAlarms));
  }
  const raised = told.flatMap(({ value }) => value.map(({ type }) => type));
  const evidence = told.flatMap(({ value, source }) =>
    value.map(({ type, memberId }) => ({ fact: `alarm ${type} on member ${memberId}`, source })),
  );
  if (raised.includes('CORRUPT'))
    return objection('EtcdDataCorrupt', 'etcd has raised the CORRUPT alarm', evidence);
  if (raised.includes('OTHER'))
    return objection('EvidenceIncomplete', 'etcd has raised an unknown alarm', evidence);
  if (raised.includes('NOSPACE')) return undefined;
  const calm = told.map(({ source }) => ({ fact: 'no alarms listed', source }));
  return objection('EtcdHasRoom', 'etcd has no active alarms, so it accepts writes', calm);
}

function unreadAlarms({ name, member, etcd }: MasterObservation): Evidence {
  return member ? factOf(member.alarms, `alarms from ${name}`, () => '') : unasked(name, etcd);
}

function unasked(name: string, etcd: Reading<unknown>): Evidence {
  return factOf(etcd, `etcd on ${name}`, () => 'the member was not queried');
}

interface Asked {
  name: string;
  view: MemberView;
}

/** Every master has a responsive voter in the same cluster, and there are no other members. */
export function membersObjection({ masters, cluster }: Observation): SpaceObjection | undefined {
  const asked = masters.flatMap(({ name, member }) => (member ? [{ name, view: member }] : []));
  const silent = asked.filter(({ view }) => valueOf(view.read)?.healthy === false);
  if (silent.length > 0) {
    const names = listOf(silent.map(({ name }) => name));
    const because = `etcd on ${names} is not responding, and a member is defragmented only while all others respond`;
    return objection('EtcdMemberSilent', because, asked.map(readFact));
  }
  const unread = [
    ...masters.flatMap(({ name, member, etcd }) => (member ? [] : [unasked(name, etcd)])),
    ...asked.flatMap(unreadFactsOf),
  ];
  if (unread.length > 0)
    return objection('EvidenceIncomplete', 'some etcd members could not be queried', unread);
  return listObjection(asked, cluster);
}

function readFact({ name, view }: Asked): Evidence {
  return factOf(view.read, `linearizable read on ${name}`, ({ healthy, detail }) =>
    healthy ? 'succeeded' : `failed (${detail})`,
  );
}

function unreadFactsOf({ name, view }: Asked): Evidence[] {
  const { read, self, members, status } = view;
  const readings: [string, Reading<unknown>][] = [
    [`linearizable read on ${name}`, read],
    [`identity of etcd on ${name}`, self],
    [`member list from ${name}`, members],
    [`etcd status on ${name}`, status],
  ];
  return readings.filter(([, { known }]) => !known).map(([what, one]) => factOf(one, what, () => ''));
}

function listObjection(asked: Asked[], cluster: string): SpaceObjection | undefined {
  const evidence = asked.map(listFact);
  const lists = new Set(asked.map(({ view }) => listText(valueOf(view.members))));
  const clusters = new Set(asked.map(({ view }) => valueOf(view.self)?.clusterId));
  const speakers = new Set(asked.map(({ view }) => valueOf(view.self)?.memberId));
  if (lists.size > 1 || clusters.size > 1 || speakers.size < asked.length)
    return objection('SurvivorsDisagree', 'the members disagree about cluster membership', evidence);
  const members = valueOf(asked[0]?.view.members ?? notAsked) ?? [];
  if (members.some(({ learner, clientUrls }) => learner || clientUrls.length === 0))
    return objection('LearnerInTheWay', 'a member is a learner or has never started', evidence);
  const isEach = members.length === asked.length && members.every(({ id }) => speakers.has(id));
  if (isEach && asked.length >= mastersAtLeast) return undefined;
  const because = `etcd in ${cluster} has ${members.length} members and the inventory has ${asked.length} masters; they must match, and there must be at least ${mastersAtLeast}`;
  return objection('UnexpectedMemberCount', because, evidence);
}

const notAsked: Reading<EtcdMember[]> = { known: false, why: 'no master was queried', source: '' };

function listText(members: EtcdMember[] = []): string {
  return members
    .map(({ id, learner }) => `${id} ${learner}`)
    .sort()
    .join();
}

function listFact({ name, view }: Asked): Evidence {
  return factOf(view.members, `member list from ${name}`, (members) =>
    members
      .map(({ id, name: own, learner }) => `${own || 'not started'} ${id}${learner ? ' (learner)' : ''}`)
      .join(', '),
  );
}
