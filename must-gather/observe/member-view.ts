import { mapReading, parsedReading } from '../../activities/cluster/readings.ts';
import {
  parseAlarms,
  parseMembers,
  parseReachability,
  parseStatus,
} from '../../activities/etcd/parse/etcdctl.ts';
import { listIn, parseLossless } from '../../activities/etcd/parse/lossless.ts';
import { hostsOf, includesHost } from '../../domain/cluster/etcd/addresses.ts';
import type { EtcdMember, MemberView } from '../../domain/cluster/etcd/member.ts';
import { known, type Reading, unknown, valueOf } from '../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';

type StatusResponse = ReturnType<typeof parseStatus>;

/**
 * The responses of a master's member, from the `etcd_info` files. One pod queried all client URLs, so members that
 * cannot reach each other can still appear healthy.
 */
export function memberViewOf({ etcd }: Collected, node: string, addresses: string[]): MemberView {
  const readResponse = <T>(name: string, parse: (text: string) => T): Reading<T> => {
    const text = etcd.get(name);
    const source = `etcd_info/${name}.json`;
    if (text === undefined) return unknown('not included in the must-gather', source);
    return parsedReading(() => parse(text), source);
  };
  const members = mapReading(readResponse('member_list', parseMembers), (response) => response.members);
  const reach = members.known
    ? readResponse('endpoint_health', (text) => parseReachability(text, members.value))
    : { ...members, source: 'etcd_info/endpoint_health.json' };
  const own = memberAt(node, addresses, valueOf(members) ?? []);
  const status = statusOf(own, readResponse('endpoint_status', statusesIn));
  const read = own && valueOf(reach)?.find(({ memberId }) => memberId === own.id);
  return {
    self: mapReading(status, ({ self }) => self),
    status: mapReading(status, (value) => value.status),
    members,
    alarms: readResponse('alarm_list', parseAlarms),
    reach,
    read: read
      ? known({ healthy: read.healthy, detail: read.detail }, reach.source)
      : unknown('the etcd member was not queried', reach.source),
  };
}

/** Unresponsive members are absent from the list. */
function statusesIn(text: string): StatusResponse[] {
  // Parse each entry as one member's response. Numbers stay strings so that 64-bit IDs keep their precision.
  return (listIn(parseLossless(text)) ?? []).map((one) => parseStatus(JSON.stringify([one])));
}

function statusOf(
  member: EtcdMember | undefined,
  statuses: Reading<StatusResponse[]>,
): Reading<StatusResponse> {
  if (!statuses.known) return statuses;
  const own = member && statuses.value.find(({ self }) => self.memberId === member.id);
  return own ? known(own, statuses.source) : unknown('the etcd member did not respond', statuses.source);
}

/** Matches by name only if no address is known, because a replacement member reuses the old name. */
function memberAt(name: string, addresses: string[], members: EtcdMember[]): EtcdMember | undefined {
  if (addresses.length === 0) return members.find((member) => member.name === name);
  return members.find(({ peerUrls }) => hostsOf(peerUrls).some((host) => includesHost(addresses, host)));
}
