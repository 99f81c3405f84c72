import { parseNode } from '../../../activities/cluster/control-plane/parse/objects.ts';
import { parsedReading } from '../../../activities/cluster/control-plane/readings.ts';
import type {
  ApiServiceObject,
  CsrObject,
  NodeObject,
  PodObject,
  SecretObject,
} from '../../../activities/connections/objects/objects.ts';
import type * as platform from '../../../activities/connections/objects/platform-objects.ts';
import { type Reading, unknown } from '../../../domain/cluster/reading.ts';
import { isNodeName } from '../node-name.ts';
import type { Collected } from '../read/collect.ts';
import { pathsByKind } from '../read/file-roles.ts';

/** The path of each kind's files, cited as the source of evidence. */
export const sources = {
  ...pathsByKind,
  Deployment: 'namespaces/openshift-machine-api/apps/deployments.yaml',
  Pod: 'namespaces/*/core/pods.yaml',
  Secret: 'namespaces/*/core/secrets.yaml',
};

export type Kind = keyof typeof sources;

export const operatorKinds = [
  ['Etcd', 'etcd'],
  ['KubeAPIServer', 'kubeapiserver'],
  ['KubeControllerManager', 'kubecontrollermanager'],
  ['KubeScheduler', 'kubescheduler'],
] as const;

/** These objects are not validated, so parsers must handle arbitrary field values. */
export interface Objects {
  APIService: ApiServiceObject;
  BareMetalHost: platform.BareMetalHostObject;
  CertificateSigningRequest: CsrObject;
  ClusterOperator: platform.ClusterOperatorObject;
  ClusterVersion: platform.ClusterVersionObject;
  Deployment: platform.DeploymentObject;
  Etcd: platform.StaticPodOperatorObject;
  Infrastructure: platform.InfrastructureObject & { status?: ClusterNames };
  KubeAPIServer: platform.StaticPodOperatorObject;
  KubeControllerManager: platform.StaticPodOperatorObject;
  KubeScheduler: platform.StaticPodOperatorObject;
  Machine: platform.MachineObject;
  MachineConfigPool: platform.PoolObject;
  MachineHealthCheck: platform.MachineHealthCheckObject;
  Node: NodeObject;
  NodeHealthCheck: platform.NodeHealthCheckObject;
  Pod: PodObject & platform.EtcdPodObject;
  Secret: SecretObject;
}

export interface ClusterNames {
  apiServerInternalURI?: string;
  apiServerURL?: string;
  infrastructureName?: string;
}

export function objectsOf<K extends Kind>({ objects }: Collected, kind: K): Objects[K][] {
  return [...(objects.get(kind)?.values() ?? [])] as Objects[K][];
}

/** Unknown if the must-gather has no such object or the object cannot be parsed. */
export function readingOf<K extends Kind, T>(
  collected: Collected,
  kind: K,
  parse: (objects: Objects[K][]) => T,
): Reading<T> {
  const found = objectsOf(collected, kind);
  if (found.length === 0) return unknown(`the must-gather has no ${kind}`, sources[kind]);
  return parsedReading(() => parse(found), sources[kind]);
}

/** Like `readingOf`, for singletons such as `cluster` and `version`. */
export function readingOfOne<K extends Kind, T>(
  collected: Collected,
  kind: K,
  parse: (object: Objects[K]) => T,
): Reading<T> {
  return readingOf(collected, kind, ([only]) => parse(only!));
}

export function nodeNamed(collected: Collected, name: string): NodeObject | undefined {
  return objectsOf(collected, 'Node').find(({ metadata }) => metadata?.name === name);
}

export function readingOfNode<T>(node: NodeObject | undefined, parse: (node: NodeObject) => T): Reading<T> {
  if (!node) return unknown('the must-gather does not include this Node', sources.Node);
  return parsedReading(() => parse(node), sources.Node);
}

/**
 * Master names from Nodes, the etcd operator's status or static pods; a master's Node may be missing. Host names
 * from logs are only a fallback, because they may omit the domain.
 */
export function mastersIn(collected: Collected): string[] {
  const shown = [
    ...objectsOf(collected, 'Node')
      .filter((node) => parseNode(node).isMaster)
      .map(({ metadata }) => metadata?.name),
    ...objectsOf(collected, 'Etcd').flatMap(({ status }) =>
      (status?.nodeStatuses ?? []).map(({ nodeName }) => nodeName),
    ),
    ...objectsOf(collected, 'Pod')
      .filter(({ metadata, spec }) => metadata?.name === `etcd-${spec?.nodeName}`)
      .map(({ spec }) => spec?.nodeName),
    ...collected.masters,
  ].filter(isNodeName);
  return [...new Set(shown.length > 0 ? shown : hostsIn(collected).filter(isNodeName))].sort();
}

/** All masters share one log file, whereas per-node logs can belong to any node. */
function hostsIn({ kubeletLogs }: Collected): string[] {
  return [...kubeletLogs]
    .filter(([file]) => file.includes('host_service_logs/masters/'))
    .flatMap(([, logs]) => Array.from(logs.keys()));
}
