import type { MemberView } from '../../../domain/cluster/etcd/observation.ts';
import type { Health } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown, type Unknown } from '../../../domain/cluster/reading.ts';
import { mapReading, parsedReading } from '../../cluster/readings.ts';
import type { Values } from '../../connections/node/script-values.ts';
import { redact } from '../../redact.ts';
import { type Answer, readAnswers } from './answers.ts';
import { parseAlarms, parseMembers, parseReach, parseRead, parseStatus, type Self } from './etcdctl.ts';

/** Parses the member's responses from the output of `observe-etcd.sh`. Never throws. */
export function parseView(values: Values, source: string): MemberView {
  if (values['runtimeError'] !== undefined) {
    return unknownView(unknown(redact(`crictl: ${values['runtimeError']}`, 300), source));
  }
  if (!isRunning(values['containers'] ?? '')) {
    const detail = 'the etcd container is not running';
    return { ...unknownView(unknown(detail, source)), read: known({ healthy: false, detail }, source) };
  }
  const answers = readAnswers(values['member'] ?? '');
  const none = redact(values['memberError'] ?? '', 300);
  const ask = <T>(name: string, parse: (said: string) => T): Reading<T> =>
    readingOf(answers.get(name), parse, { source, none });
  const status = ask('status', parseStatus);
  const members = agreeing(ask('members', parseMembers), status);
  return {
    // Every response identifies its member, so one timeout does not hide which member sent the others.
    self: mapReading<{ self: Self }, Self>(
      status.known || !members.known ? status : members,
      ({ self }) => self,
    ),
    status: mapReading(status, (value) => value.status),
    members: mapReading(members, (value) => value.members),
    read: readHealth(answers.get('read'), { source, none }),
    alarms: ask('alarms', parseAlarms),
    reach: members.known ? reachOf(answers.get('reach'), members.value.members, { source, none }) : members,
  };
}

/** The view of a member that could not be queried. */
export function unknownView(because: Unknown): MemberView {
  return {
    self: because,
    members: because,
    status: because,
    read: because,
    reach: because,
    alarms: because,
  };
}

interface From {
  source: string;
  /** Why some queries have no response, if known. */
  none: string;
}

function readingOf<T>(
  answer: Answer | undefined,
  parse: (said: string) => T,
  { source, none }: From,
): Reading<T> {
  if (!answer)
    return unknown(none === '' ? 'the query was not sent, or the response was truncated' : none, source);
  if (answer.code !== 0) return unknown(redact(answer.error, 300) || `exit code ${answer.code}`, source);
  return parsedReading(() => parse(answer.said), source);
}

/** etcdctl failed before it connected, so these errors do not reflect the member's health. */
const etcdctlFaults = /private key does not match|no such file or directory|failed to find any PEM data/;

/** A member without quorum rejects a linearizable read or times out. */
function readHealth(answer: Answer | undefined, from: From): Reading<Health> {
  const { source } = from;
  if (!answer || (answer.code !== 0 && etcdctlFaults.test(answer.error))) {
    return readingOf(answer, () => ({ healthy: false, detail: '' }), from);
  }
  if (answer.code !== 0)
    return known({ healthy: false, detail: redact(answer.error, 200) || `exit code ${answer.code}` }, source);
  return mapReading(
    parsedReading(() => parseRead(answer.said), source),
    () => ({ healthy: true, detail: 'responded' }),
  );
}

/** The exit code is ignored, because it only indicates whether all members are healthy. */
function reachOf(
  answer: Answer | undefined,
  members: Parameters<typeof parseReach>[1],
  from: From,
): MemberView['reach'] {
  if (!answer?.said.startsWith('['))
    return readingOf(answer && { ...answer, code: answer.code || 1 }, () => [], from);
  return parsedReading(() => parseReach(answer.said, members), from.source);
}

/** Unknown if the member list and the status came from different members. */
function agreeing<T extends { self: { clusterId: string; memberId: string } }>(
  list: Reading<T>,
  status: Reading<ReturnType<typeof parseStatus>>,
): Reading<T> {
  if (!list.known || !status.known) return list;
  const [mine, its] = [status.value.self, list.value.self];
  if (mine.memberId === its.memberId && mine.clusterId === its.clusterId) return list;
  return unknown(
    `the status came from ${mine.memberId}, but the member list from ${its.memberId}`,
    list.source,
  );
}

/** Lines of name, state and ID, newest first. */
function isRunning(containers: string): boolean {
  return containers.split('\n').some((line) => line.startsWith('etcd\tCONTAINER_RUNNING\t'));
}
