import { whyUnparsable } from '../../../activities/cluster/control-plane/readings.ts';
import type { EventObject } from '../../../activities/connections/objects/objects.ts';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import type { Alert } from '../../../domain/cluster/functions.ts';
import type { Entry } from './entry.ts';
import { type FileRole, fileRoleOf } from './file-roles.ts';
import { maxObjectsPerKind } from './limits.ts';
import { type ContainerLog, createContainerLog, recordContainerLine } from './logs/container-logs.ts';
import { countLine, type KubeletLog } from './logs/kubelet-log.ts';
import { type OperatorLog, recordOperatorLine } from './logs/operator-log.ts';
import { recordGatherTime, recordTimes, type Times } from './logs/time.ts';
import { forEachObject, type KubernetesObject } from './objects/objects.ts';
import { createGatherErrorReader, parseAlerts, recordEvent } from './reports.ts';
import { forEachLine, textOf } from './text.ts';

/** The raw contents of a must-gather, with objects deduplicated. */
export interface Collected {
  objects: ObjectsByKind;
  /** etcdctl output, by file name. */
  etcd: Map<string, string>;
  /** By file, then by host. */
  kubeletLogs: Map<string, Map<string, KubeletLog>>;
  /** Hosts that run etcd or an API server, for masters that have no Node object. */
  masters: Set<string>;
  etcdOperatorLog?: OperatorLog;
  /** The tail of each log, by pod name. */
  etcdLogs: Map<string, string[][]>;
  /** By pod name. */
  containerLogs: Record<'current' | 'previous', Map<string, ContainerLog>>;
  /** The newest Warning events. */
  events: EventObject[];
  alerts?: Alert[] | undefined;
  /** Why `oc adm must-gather` fell back to `oc adm inspect`. */
  gatherError?: string;
  /** The observation saved by `cpr gather`. */
  look?: string;
  times: Times;
  /** An Insights archive has only some of the pods, so an absent pod is not a missing one. */
  isInsights?: true;
  /** One directory per must-gather. */
  gatherings: Set<string>;
  /** The inner archives that contain required files. */
  archives: Set<string>;
  /** Each cluster's directory, by the UID of its ClusterVersion. */
  clusters: Map<string, string>;
}

/** Reads all files in a single pass, in storage order. */
export async function collect(
  entries: AsyncIterable<Entry>,
  damaged: (what: string) => void,
): Promise<Collected> {
  const found: Collected = {
    objects: new Map(),
    etcd: new Map(),
    kubeletLogs: new Map(),
    masters: new Set(),
    etcdLogs: new Map(),
    containerLogs: { current: new Map(), previous: new Map() },
    events: [],
    times: { gatheredAt: '', newestAt: '', writtenMs: 0 },
    gatherings: new Set(),
    archives: new Set(),
    clusters: new Map(),
  };
  for await (const entry of entries) {
    const place = fileRoleOf(entry.path);
    if (place === undefined) continue;
    found.times.writtenMs = Math.max(found.times.writtenMs, entry.changedMs);
    // `oc` creates this directory, with one subdirectory per image.
    const [folder] = /^(?:.*\/)?must-gather\.local\.[^/]+(?=\/)/.exec(entry.path) ?? [];
    if (folder !== undefined) found.gatherings.add(folder);
    if (entry.archive !== undefined && !['timestamp', 'log of oc'].includes(place.holds))
      found.archives.add(entry.archive);
    try {
      await collectEntry(found, entry, place);
    } catch (error) {
      damaged(`${entry.path}: ${whyUnparsable(error)}`);
    }
  }
  return found;
}

/** True if there is nothing to base a diagnosis on. */
export function isEmpty({ look, gatherError, objects, etcd, kubeletLogs, etcdLogs }: Collected): boolean {
  return (
    (look ?? gatherError) === undefined &&
    [objects, etcd, kubeletLogs, etcdLogs].every(({ size }) => size === 0)
  );
}

async function collectEntry(found: Collected, entry: Entry, place: FileRole): Promise<void> {
  if (place.holds === 'objects')
    return forEachObject(entry, (object) => collectObject(found, { kind: place.kind, ...object }, entry));
  if (place.holds === 'events') return forEachObject(entry, (event) => recordEvent(found.events, event));
  const useLine = lineReader(found, entry.path, place);
  if (useLine) return forEachLine(entry, useLine);
  const text = await textOf(entry);
  if (text === undefined) throw new Error('the file is too large to read');
  // A file is empty if the command returned nothing during collection.
  if (text.trim() !== '') collectText(found, text, place);
}

function collectText(found: Collected, text: string, place: FileRole): void {
  if (place.holds === 'alerts') found.alerts = parseAlerts(text);
  if (place.holds === 'etcd') found.etcd.set(place.answer, text);
  if (place.holds === 'look') found.look = text;
  if (place.holds === 'timestamp') recordGatherTime(found.times, text);
  if (place.holds === 'pods of a node' && text.includes(`"kube-apiserver-${place.node}"`))
    found.masters.add(place.node);
}

/** Logs are read line by line, because they may not fit in memory. */
function lineReader(found: Collected, path: string, place: FileRole): ((line: string) => void) | undefined {
  if (place.holds === 'kubelet log') {
    const logs = new Map<string, KubeletLog>();
    found.kubeletLogs.set(path, logs);
    return (line) => countLine(logs, line);
  }
  if (place.holds === 'log of etcd operator') {
    const log = (found.etcdOperatorLog ??= { newest: '', failures: [] });
    return (line) => recordOperatorLine(log, line);
  }
  if (place.holds === 'log of oc') return createGatherErrorReader((error) => (found.gatherError = error));
  if (place.holds !== 'container log' && place.holds !== 'log of etcd') return undefined;
  const log = createContainerLog(place.holds === 'container log' ? place.component : 'etcd');
  if (place.holds === 'container log') found.containerLogs[place.instance].set(place.pod, log);
  if (log.errors.program === 'etcd')
    found.etcdLogs.set(place.pod, [...(found.etcdLogs.get(place.pod) ?? []), log.tail]);
  return (line) => recordContainerLine(log, line);
}

function collectObject(found: Collected, object: KubernetesObject, { path }: Entry): void {
  dropUnusedFields(object);
  recordTimes(found.times, object);
  keepNewest(found.objects, object);
  if (object.kind !== 'ClusterVersion' || object.metadata === undefined) return;
  const folder = path.replace(/\/?(?:cluster-scoped-resources\/.*|config\/version\.json)$/, '');
  found.clusters.set(object.metadata.uid ?? '', folder);
  if (!path.endsWith('config/version.json')) return;
  found.isInsights = true;
  found.gatherings.add(folder || '.');
}

/** Removes the large fields that no diagnosis reads, because objects stay in memory until the end. */
export function dropUnusedFields(object: KubernetesObject): void {
  const fields = object as Record<string, unknown>;
  const metadata = fieldsOf(object.metadata);
  delete fieldsOf(metadata?.annotations)?.['kubectl.kubernetes.io/last-applied-configuration'];
  if (Array.isArray(metadata?.managedFields))
    for (const managed of metadata.managedFields) delete fieldsOf(managed)?.fieldsV1;
  if (object.kind === 'Node') delete fieldsOf(fields.status)?.images;
  // Only a Secret's annotations are needed. They contain the validity dates of its certificate.
  if (object.kind === 'Secret') delete fields.data;
  const spec = fieldsOf(fields.spec);
  if (object.kind === 'Pod' && spec) fields.spec = neededOfPod(spec);
}

/** Most of a pod is its containers' scripts and volumes. Only etcd's environment matters: it lists the members. */
function neededOfPod({ nodeName, containers }: Record<string, unknown>): object {
  const etcd = Array.isArray(containers) && containers.map(fieldsOf).find((one) => one?.name === 'etcd');
  return { nodeName, ...(etcd ? { containers: [{ name: 'etcd', env: etcd.env }] } : {}) };
}

/** By kind, then by namespace and name. */
export type ObjectsByKind = Map<string, Map<string, KubernetesObject>>;

/** The same object can appear in a list, in its own file, and in another image's output. */
export function keepNewest(objects: ObjectsByKind, object: KubernetesObject): void {
  const { kind } = object;
  const key = keyOf(object);
  if (typeof kind !== 'string' || key === undefined) return;
  const ofKind = objects.get(kind) ?? new Map<string, KubernetesObject>();
  objects.set(kind, ofKind);
  const other = ofKind.get(key);
  if (!other && ofKind.size >= maxObjectsPerKind)
    throw new Error(`only the first ${maxObjectsPerKind} objects of kind ${kind} were read`);
  if (!other || versionOf(object) > versionOf(other)) ofKind.set(key, object);
}

function keyOf({ metadata }: KubernetesObject): string | undefined {
  const { name, namespace = '' } = metadata ?? {};
  return typeof name === 'string' && typeof namespace === 'string' ? `${namespace}/${name}` : undefined;
}

function versionOf({ metadata }: KubernetesObject): bigint {
  const written = String(metadata?.resourceVersion);
  return /^\d{1,30}$/.test(written) ? BigInt(written) : 0n;
}
