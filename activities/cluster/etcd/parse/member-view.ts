import type { MemberView } from '../../../../domain/cluster/etcd/observation.ts';
import type { Health } from '../../../../domain/cluster/observation.ts';
import { known, type Reading, unknown, type Unknown, valueOf } from '../../../../domain/cluster/reading.ts';
import { redact } from '../../../common/redact.ts';
import type { Values } from '../../../connections/node/script-values.ts';
import { mapReading, parsedReading } from '../../control-plane/readings.ts';
import {
  parseAlarms,
  parseMembers,
  parseReachability,
  parseRead,
  parseRevision,
  parseStatus,
  type Self,
} from './etcdctl.ts';
import { parseProbe, type Query, type Response, type Responses } from './probe.ts';
import { parseReleasedProbe } from './released-probes.ts';

/** The local member according to any script that probes it. What the script did not query is unknown. Never throws. */
export function parseView(values: Values, source: string): MemberView {
  const { runtimeError, containers } = values;
  if (runtimeError !== undefined) return unknownView(unknown(redact(`crictl: ${runtimeError}`, 300), source));
  if (containers !== undefined && !isRunning(containers)) {
    const detail = 'the etcd container is not running';
    return { ...unknownView(unknown(detail, source)), read: known({ healthy: false, detail }, source) };
  }
  const responses = responsesIn(values);
  const reading = <T>(query: Query, parse: (body: string) => T): Reading<T> => {
    const response = responses[query];
    if (!response) return unknown(redact(values['memberError'] ?? '', 300) || notSent, source);
    return 'body' in response
      ? parsedReading(() => parse(response.body), source)
      : unknown(response.error, source);
  };
  const status = reading('status', parseStatus);
  const members = fromSameMember(reading('members', parseMembers), status);
  const read = reading('read', parseRead);
  // Every response identifies its member, so one timeout does not hide which member sent the others.
  const fromStatus = mapReading(status, ({ self }) => self);
  const senders = [fromStatus, mapReading(members, ({ self }) => self), read];
  return {
    self: senders.find((sender) => sender.known) ?? fromStatus,
    status: mapReading(status, (value) => value.status),
    members: mapReading(members, (value) => value.members),
    read: healthOf(read, responses.read, containers !== undefined),
    alarms: reading('alarms', parseAlarms),
    reach: members.known
      ? reading('reach', (body) => parseReachability(body, members.value.members))
      : members,
    ...(values['member.empty'] === 'yes' && { isEmpty: true }),
  };
}

const notSent = 'the query was not sent, or the response was truncated';

export function responsesIn(values: Values): Responses {
  return values['member'] === 'asked' ? parseProbe(values) : parseReleasedProbe(values);
}

/** The member's revision, from whichever response has one. */
export function revisionIn(values: Values): number | undefined {
  const { read, status, members } = responsesIn(values);
  return [read, status, members]
    .map((response) =>
      response && 'body' in response
        ? valueOf(parsedReading(() => parseRevision(response.body), ''))
        : undefined,
    )
    .find(Boolean);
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

/** A failed connection shows that the member is unhealthy only if the runtime confirms that this node runs one. */
function healthOf(read: Reading<Self>, response: Response | undefined, runsHere: boolean): Reading<Health> {
  if (read.known) return known({ healthy: true, detail: 'responded' }, read.source);
  const cause = response && 'cause' in response ? response.cause : 'probe';
  const isUnhealthy = cause === 'member' || (runsHere && cause !== 'probe');
  return isUnhealthy ? known({ healthy: false, detail: read.why }, read.source) : read;
}

/** Unknown if the member list and the status came from different members. */
function fromSameMember<T extends { self: Self }>(
  list: Reading<T>,
  status: Reading<{ self: Self }>,
): Reading<T> {
  if (!list.known || !status.known) return list;
  const [statusSender, listSender] = [status.value.self, list.value.self];
  if (statusSender.memberId === listSender.memberId && statusSender.clusterId === listSender.clusterId)
    return list;
  return unknown(
    `the status came from ${statusSender.memberId}, but the member list from ${listSender.memberId}`,
    list.source,
  );
}

/** Lines of name, state and ID, newest first. */
function isRunning(containers: string): boolean {
  return containers.split('\n').some((line) => line.startsWith('etcd\tCONTAINER_RUNNING\t'));
}

/** For a caller that cannot continue without this part of the view. */
export function requireKnown<T>(reading: Reading<T>): T {
  if (!reading.known) throw new Error(`${reading.source}: ${reading.why}`);
  return reading.value;
}
