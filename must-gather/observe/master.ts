import {
  conditionOf,
  parseMirrorPods,
  parseNode,
  parseOperatorPods,
  parsePressure,
  timeOf,
} from '../../activities/cluster/parse-objects.ts';
import { parsedReading } from '../../activities/cluster/readings.ts';
import type { NodeObject, PodObject } from '../../activities/connections/objects/objects.ts';
import { parseNode as parseMaster } from '../../activities/etcd/parse/master.ts';
import type { Health, MasterObservation, NodeStatus } from '../../domain/cluster/observation.ts';
import { known, type Reading, unknown, valueOf } from '../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { factsOf, type KubeletLog } from '../read/kubelet-log.ts';
import { minutesBetween } from '../read/minutes.ts';
import { memberViewOf } from './member-view.ts';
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
