import {
  conditionOf,
  parseMirrorPods,
  parseNode,
  parseOperatorPods,
  parsePressure,
  timeOf,
} from '../../../activities/cluster/control-plane/parse/objects.ts';
import { mapReading, parsedReading } from '../../../activities/cluster/control-plane/readings.ts';
import {
  parseAlarms,
  parseMembers,
  parseReachability,
  parseStatus,
} from '../../../activities/cluster/etcd/parse/etcdctl.ts';
import { listIn, parseLossless } from '../../../activities/cluster/etcd/parse/lossless.ts';
import { parseNode as parseMaster } from '../../../activities/cluster/etcd/parse/master.ts';
import type { NodeObject, PodObject } from '../../../activities/connections/objects/objects.ts';
import { hostsOf, includesHost } from '../../../domain/cluster/etcd/addresses.ts';
import type { EtcdMember, MemberView } from '../../../domain/cluster/etcd/member.ts';
import type { Health, MasterObservation, NodeStatus } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { factsOf, type KubeletLog, minutesBetween } from '../read/logs/kubelet-log.ts';
import { nodeNamed, objectsOf, readingOfNode, sources } from './objects.ts';
import { observePrograms } from './programs.ts';

/** Observes one master from the must-gather. The node itself was not inspected. */
export function observeMaster(collected: Collected, name: string, at: string): MasterObservation {
  const object = nodeNamed(collected, name);
  const node = readingOfNode(object, parseGatheredNode);
  const own = kubeletLogOf(collected, name);
  const pods = podsOn(collected, name);
  const addresses = object ? parseMaster(object).internalIps : [];
  const member = memberViewOf(collected, name, addresses);
  return {
    name,
    address: addresses[0] ?? '',
    node,
    mirrorPods: parsed(pods, parseMirrorPods),
    operatorPods: parsed(pods, (list) => parseOperatorPods(list, name)),
    kubelet: unknown('a must-gather does not include a node inspection', 'must-gather', 'NotGathered'),
    etcd: member.read.known ? member.read : podHealth(pods, `etcd-${name}`, node),
    apiServer: valueOf(node)?.isArbiter
      ? known({ healthy: true, detail: 'an arbiter has no API server' }, node.source)
      : podHealth(pods, `kube-apiserver-${name}`, node),
    member,
    kubeletLog: own
      ? known(factsOf(own.log, Date.parse(at)), own.file)
      : unknown('the must-gather does not include the kubelet log', 'host_service_logs'),
    ...observePrograms(collected, {
      name,
      at,
      isReporting: valueOf(node)?.ready !== 'Unknown',
      kubeletLog: own?.log,
    }),
  };
}

/** A live observation takes the heartbeat from the Lease, and the pressure conditions from the node script. */
function parseGatheredNode(node: NodeObject): NodeStatus {
  const heartbeatAt = timeOf(conditionOf(node.status?.conditions, 'Ready')?.lastHeartbeatTime);
  const pressure = parsePressure(node);
  const isReported =
    pressure.length > 0 ||
    ['DiskPressure', 'MemoryPressure'].every(
      (type) => conditionOf(node.status?.conditions, type)?.status === 'False',
    );
  return { ...parseNode(node), ...(heartbeatAt !== '' && { heartbeatAt }), ...(isReported && { pressure }) };
}

function parsed<T, U>(reading: Reading<T>, parse: (value: T) => U): Reading<U> {
  return reading.known ? parsedReading(() => parse(reading.value), reading.source) : reading;
}

function podsOn(collected: Collected, node: string): Reading<PodObject[]> {
  const all = objectsOf(collected, 'Pod');
  if (all.length === 0) return unknown('the must-gather has no pods', sources.Pod);
  return known(
    all.filter(({ spec }) => spec?.nodeName === node),
    sources.Pod,
  );
}

/** Pod health as last reported by the kubelet. Unknown if the kubelet has stopped reporting. */
function podHealth(pods: Reading<PodObject[]>, name: string, node: Reading<NodeStatus>): Reading<Health> {
  const source = pods.source;
  if (!pods.known) return pods;
  if (!node.known || node.value.ready === 'Unknown')
    return unknown('the node’s kubelet is not reporting', source);
  const pod = pods.value.find(({ metadata }) => metadata?.name === name);
  if (!pod) return unknown(`the must-gather does not include the pod ${name}`, source);
  return parsedReading(() => {
    const ready = (pod.status?.conditions ?? []).find(({ type }) => type === 'Ready');
    const isReady = ready?.status === 'True';
    return { healthy: isReady, detail: isReady ? 'its pod is ready' : 'its pod is not ready' };
  }, source);
}

/** Logs may omit the host's domain. If several logs match, the one that ends latest is used. */
function kubeletLogOf(
  { kubeletLogs }: Collected,
  node: string,
): { file: string; log: KubeletLog } | undefined {
  let own: { file: string; log: KubeletLog } | undefined;
  for (const [file, logs] of kubeletLogs)
    for (const [host, log] of logs) {
      if (node !== host && !node.startsWith(`${host}.`)) continue;
      if (!own || minutesBetween(own.log.newest, log.newest) < HALF_A_YEAR) own = { file, log };
    }
  return own;
}

const HALF_A_YEAR = 183 * 24 * 60;

type StatusResponse = ReturnType<typeof parseStatus>;

/**
 * The responses of a master's member, from the `etcd_info` files. One pod queried all client URLs, so members that
 * cannot reach each other can still appear healthy.
 */
function memberViewOf({ etcd }: Collected, node: string, addresses: string[]): MemberView {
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
