import type { MasterObservation, StaticPodManifest } from '../../../domain/cluster/observation.ts';
import { known, type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import type { PodObject } from '../../connections/objects/objects.ts';
import * as reads from '../../connections/objects/reads.ts';
import { listWholeMirrorPods } from '../../connections/objects/reads.ts';
import { withOtherMaster } from '../host/changes/other-master.ts';
import { type HostObservation, observeHost } from '../host/observe-host.ts';
import { observeNode } from '../kubelet/observe-kubelet.ts';
import type { NodeObservation } from '../kubelet/parse/kubelet.ts';
import { podDigest } from '../kubelet/parse/pod-digest.ts';
import { type ApiSession, read, readUnlessBrief } from './api-session.ts';
import { parseMirrorPods, parseOperatorPods, parsePressure } from './parse/objects.ts';
import { readPodLogAccess } from './read-functions.ts';
import type { NodeReadings } from './read-nodes.ts';
import { mapReading, readingOf } from './readings.ts';

/** Allows for a busy master. An unreachable one is detected sooner, because the script never starts. */
const NODE_TIMEOUT_MS = 25_000;

/** The scripts that are running on one master. These promises never reject, so they can be awaited later. */
export interface NodeScripts {
  kubelet: Promise<Reading<NodeObservation>>;
  /** Only for a diagnosis. */
  host?: Promise<Reading<HostObservation>>;
}

interface ScriptOptions {
  withHosts: boolean;
  mayRecord: boolean | undefined;
  hung: string[] | undefined;
}

export function startScripts(
  transport: NodeTransport,
  { masters, recordConfiguration = false }: ClusterConnection,
  signal: AbortSignal,
  { withHosts, mayRecord = false, hung = [] }: ScriptOptions,
): Map<string, NodeScripts> {
  const options = { signal, timeoutMs: NODE_TIMEOUT_MS };
  const record = mayRecord && recordConfiguration;
  const observed = Object.entries(withHosts ? masters : {}).map(([name, { address }]) => ({
    name,
    address,
    host: readingOf(observeHost(transport, name, { ...options, record }), `ssh ${name}: observe-host.sh`),
  }));
  const hosts = withOtherMaster(observed, transport, signal);
  return new Map(
    Object.keys(masters).map((name, index) => {
      const kubelet = readingOf(
        observeNode(transport, name, { ...options, acceptsRenamed: withHosts, wasHung: hung.includes(name) }),
        `ssh ${name}: observe-kubelet.sh`,
      );
      const host = hosts[index];
      return [name, host ? { kubelet, host } : { kubelet }];
    }),
  );
}

export async function observeMaster(
  session: ApiSession,
  { name, address }: Pick<MasterObservation, 'name' | 'address'>,
  nodes: NodeReadings,
  scripts: NodeScripts,
): Promise<MasterObservation> {
  const pods = read(session, `GET pods on ${name}`, async (api) =>
    parseMirrorPods(await reads.listMirrorPods(api, name)),
  );
  const [node, mirrorPods, operatorPods, observed, host, podLogs] = await Promise.all([
    nodes.statusOf(name),
    pods,
    readUnlessBrief(session, `GET guard and installer pods on ${name}`, async (api) =>
      parseOperatorPods(await reads.listOperatorPods(api), name),
    ),
    scripts.kubelet.then((reading) => withoutRewrites(reading, session)),
    scripts.host?.then((reading) => withPressure(reading, name, session)),
    scripts.host && pods.then((listed) => readPodLogAccess(session, name, listed)),
  ]);
  const ofNode = <T>(pick: (own: NodeObservation) => T, what: string): Reading<T> => ({
    ...mapReading(observed, pick),
    source: `ssh ${name}: ${what}`,
  });
  const member = valueOf(observed)?.member;
  return {
    name,
    address,
    node,
    mirrorPods,
    operatorPods,
    kubelet: ofNode((own) => own.kubelet, 'observe-kubelet.sh'),
    etcd: ofNode((own) => own.etcd, 'etcd health'),
    apiServer: valueOf(node)?.isArbiter
      ? known({ healthy: true, detail: 'arbiters have no API server' }, node.source)
      : ofNode((own) => own.apiServer, 'API server /readyz'),
    ...(member && { member }),
    ...(host && {
      host: mapReading(host, (own) => own.host),
      programs: mapReading(host, (own) => own.programs),
    }),
    ...(podLogs && { podLogs }),
  };
}

/**
 * For a cluster whose masters run etcd. A master that appears to use external etcd has lost its etcd manifest, so its
 * member is reported as unhealthy.
 */
export function withOwnMember(master: MasterObservation): MasterObservation {
  if (!valueOf(master.etcd)?.isExternal) return master;
  return {
    ...master,
    etcd: known({ healthy: false, detail: 'its manifest is missing' }, master.etcd.source),
  };
}

/** The script reads the pressure conditions through the master's own API server, which may be down. */
async function withPressure(
  reading: Reading<HostObservation>,
  name: string,
  session: ApiSession,
): Promise<Reading<HostObservation>> {
  if (!reading.known || reading.value.host.localRead?.healthy) return reading;
  const pressure = await readUnlessBrief(session, `GET nodes/${name}`, async (api) =>
    parsePressure(await reads.readNode(api, name)),
  );
  const found = pressure.known ? { pressure: pressure.value } : { hasUnknownPressure: true as const };
  return mapReading(reading, (own) => ({ ...own, host: { ...own.host, ...found } }));
}

/**
 * kubeadm and configuration management rewrite manifests without changing them, and the kubelet then keeps the pod.
 * Such a manifest is not a pending change. If its mirror pod cannot be read, it still counts as one.
 */
export async function withoutRewrites(
  reading: Reading<NodeObservation>,
  session: ApiSession,
): Promise<Reading<NodeObservation>> {
  const { kubelet, podDigests } = valueOf(reading) ?? {};
  if (!kubelet || !podDigests) return reading;
  const { nodeName } = kubelet;
  const pods = await readUnlessBrief(session, `GET pods on ${nodeName}`, (api) =>
    listWholeMirrorPods(api, nodeName),
  );
  const manifests = kubelet.manifests.map((manifest) => {
    const { writtenSince: _, ...unchanged } = manifest;
    const running = valueOf(pods)?.find((pod) => mirrors(pod, manifest));
    return running && podDigest(running) === podDigests[manifest.file] ? unchanged : manifest;
  });
  return mapReading(reading, (own) => ({ ...own, kubelet: { ...kubelet, manifests } }));
}

function mirrors({ metadata }: PodObject, { runningHash }: StaticPodManifest): boolean {
  return runningHash !== undefined && metadata?.annotations?.['kubernetes.io/config.mirror'] === runningHash;
}
