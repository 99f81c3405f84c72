import type { MemberView } from '../../../domain/cluster/etcd/observation.ts';
import type { Health } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown, type Unknown } from '../../../domain/cluster/reading.ts';
import { mapReading, parsedReading } from '../../cluster/readings.ts';
import type { Values } from '../../connections/node/script-values.ts';
import { redact } from '../../redact.ts';
import {
  parseAlarms,
  parseMembers,
  parseReachability,
  parseRead,
  parseStatus,
  type Self,
} from './etcdctl.ts';
import { type EtcdctlResponse, parseResponses } from './responses.ts';

/** Parses the member's responses from the output of `observe-etcd.sh`. Never throws. */
export function parseView(values: Values, source: string): MemberView {
  if (values['runtimeError'] !== undefined) {
    return unknownView(unknown(redact(`crictl: ${values['runtimeError']}`, 300), source));
  }
  if (!isRunning(values['containers'] ?? '')) {
    const detail = 'the etcd container is not running';
    return { ...unknownView(unknown(detail, source)), read: known({ healthy: false, detail }, source) };
  }
  const responses = parseResponses(values['member'] ?? '');
  const from = { source, none: redact(values['memberError'] ?? '', 300) };
  const status = readingOf(responses.get('status'), parseStatus, from);
  const members = fromSameMember(readingOf(responses.get('members'), parseMembers, from), status);
  // Every response identifies its member, so one timeout does not hide which member sent the others.
  const identified: Reading<{ self: Self }> = status.known || !members.known ? status : members;
  return {
    self: mapReading(identified, ({ self }) => self),
    status: mapReading(status, (value) => value.status),
    members: mapReading(members, (value) => value.members),
    read: readHealth(responses.get('read'), from),
    alarms: readingOf(responses.get('alarms'), parseAlarms, from),
    reach: members.known ? reachabilityOf(responses.get('reach'), members.value.members, from) : members,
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

interface ResponseOrigin {
  source: string;
  /** Why some queries have no response, if known. */
  none: string;
}

function readingOf<T>(
  response: EtcdctlResponse | undefined,
  parse: (stdout: string) => T,
  { source, none }: ResponseOrigin,
): Reading<T> {
  if (!response)
    return unknown(none === '' ? 'the query was not sent, or the response was truncated' : none, source);
  if (response.code !== 0)
    return unknown(redact(response.error, 300) || `exit code ${response.code}`, source);
  return parsedReading(() => parse(response.stdout), source);
}

/** etcdctl failed before it connected, so these errors do not reflect the member's health. */
const etcdctlFaults = /private key does not match|no such file or directory|failed to find any PEM data/;

/** A member without quorum rejects a linearizable read or times out. */
function readHealth(response: EtcdctlResponse | undefined, from: ResponseOrigin): Reading<Health> {
  if (response && response.code !== 0 && !etcdctlFaults.test(response.error)) {
    const detail = redact(response.error, 200) || `exit code ${response.code}`;
    return known({ healthy: false, detail }, from.source);
  }
  return mapReading(readingOf(response, parseRead, from), () => ({ healthy: true, detail: 'responded' }));
}

/** The exit code is ignored, because it only indicates whether all members are healthy. */
function reachabilityOf(
  response: EtcdctlResponse | undefined,
  members: Parameters<typeof parseReachability>[1],
  from: ResponseOrigin,
): MemberView['reach'] {
  if (!response?.stdout.startsWith('['))
    return readingOf(response && { ...response, code: response.code || 1 }, () => [], from);
  return parsedReading(() => parseReachability(response.stdout, members), from.source);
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
