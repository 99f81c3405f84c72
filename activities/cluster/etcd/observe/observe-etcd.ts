import { hostOf } from '../../../../domain/cluster/etcd/addresses.ts';
import type {
  EtcdMaster,
  EtcdObservation,
  UnreachableEndpoints,
} from '../../../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../../../domain/cluster/etcd/sighting.ts';
import type { Remediator } from '../../../../domain/cluster/platform-view.ts';
import { known, notOnPlatform, type Reading, valueOf } from '../../../../domain/cluster/reading.ts';
import { ifDefined } from '../../../../domain/if-defined.ts';
import { onPlatform } from '../../../../domain/platform/index.ts';
import { createBudget } from '../../../connections/api/budget.ts';
import type { ClusterAccess } from '../../../connections/api/cluster-api.ts';
import type { NodeObject } from '../../../connections/objects/objects.ts';
import type { MachineObject } from '../../../connections/objects/platform-objects.ts';
import { readLease, readNode } from '../../../connections/objects/reads.ts';
import {
  type ApiSession,
  finalEndpoint,
  openApiSession,
  read,
  withResponseLimit,
} from '../../control-plane/api-session.ts';
import { mapReading, parsedReading } from '../../control-plane/readings.ts';
import { readHealthChecks } from '../../platform/observe-platform.ts';
import { readCertificates } from '../../platform/openshift.ts';
import { parseRemediators } from '../../platform/parse-platform.ts';
import { accessOn } from '../../platform/platforms.ts';
import { parseKubeletLease, parseMachine, parseNode } from '../parse/master.ts';
import { observeMember, unknownMember } from './observe-member.ts';
import { readCopyDestination } from './read-copy-destination.ts';

/** Three masters need about thirty calls and half a megabyte. */
const limits = { apiCalls: 120, bytes: 32 * 1024 * 1024 };

export interface ObserveOptions {
  /** From the previous observation, because a fault counts only if it is seen twice. */
  before?: Sighting | undefined;
  /** Endpoints that were just found unreachable and are skipped. */
  silent?: UnreachableEndpoints | undefined;
  /** Wait less for an API server that holds requests, and for the members on `silent` masters. */
  forDiagnosis?: boolean | undefined;
}

/** Unreadable values are returned as unknown, with the reason. Throws only if `signal` aborts. */
export async function observeEtcd(
  access: ClusterAccess,
  { before, silent, forDiagnosis }: ObserveOptions = {},
): Promise<EtcdObservation> {
  const { cluster, transport, signal } = access;
  const at = new Date().toISOString();
  const budget = createBudget(limits);
  const reader: ApiSession = silent?.api
    ? { api: undefined, endpoint: Promise.resolve(silent.api) }
    : await openApiSession(cluster, transport, budget, signal);
  if (reader.api && forDiagnosis) reader.api = withResponseLimit(reader.api);
  try {
    const [readings, checks, masters, copies] = await Promise.all([
      accessOn(cluster).readEtcdObjects(reader, cluster),
      read(reader, accessOn(cluster).healthChecksSource, (api) => readHealthChecks(api, cluster)),
      observeMasters(access, reader, silent?.masters ?? {}, forDiagnosis === true),
      readCopyDestination(cluster),
    ]);
    signal.throwIfAborted();
    return {
      cluster: cluster.name,
      ...onPlatform(cluster),
      at,
      api: await finalEndpoint(reader),
      masters: masters.map(({ master }) => master),
      ...readings,
      remediators: remediatorsOf(checks, masters),
      copies,
      ...ifDefined({ before }),
      cost: budget.cost(),
    };
  } finally {
    reader.api?.close();
  }
}

type HealthChecks = Awaited<ReturnType<typeof readHealthChecks>>;

interface ObservedMaster {
  master: EtcdMaster;
  node: Reading<NodeObject>;
  /** Undefined when the cluster has no Machine API. */
  machines: Reading<MachineObject[] | undefined>;
}

/** A health check can remediate a master if its selector matches the master's labels. */
function remediatorsOf(checks: Reading<HealthChecks>, seen: ObservedMaster[]): Reading<Remediator[]> {
  if (!checks.known) return checks;
  const nodeLabels = seen.map(({ node }) => valueOf(node)?.metadata?.labels);
  const machineLabels = seen.map(({ master, machines }) => {
    const own = valueOf(master.machine);
    if (own?.state === 'none') return {};
    return valueOf(machines)?.find(({ metadata }) => own && metadata?.name === own.name)?.metadata?.labels;
  });
  const objects = { ...checks.value, nodeLabels: allOf(nodeLabels), machineLabels: allOf(machineLabels) };
  return known(parseRemediators(objects), checks.source);
}

/** Undefined if any value is missing, because a health check might select exactly that master. */
function allOf<T>(values: (T | undefined)[]): T[] | undefined {
  const present = values.filter((value) => value !== undefined);
  return present.length === values.length ? present : undefined;
}

function observeMasters(
  access: ClusterAccess,
  reader: ApiSession,
  silent: UnreachableEndpoints['masters'],
  forDiagnosis: boolean,
): Promise<ObservedMaster[]> {
  const isBrief = forDiagnosis && Object.keys(silent).length > 0;
  const readObjects = accessOn(access.cluster).memberObjectsReader(reader);
  return Promise.all(
    Object.keys(access.cluster.masters).map(async (name): Promise<ObservedMaster> => {
      const [node, kubelet, objects, member] = await Promise.all([
        readNodeObject(reader, name),
        readKubeletLease(reader, name),
        readObjects(name),
        silent[name] ? unknownMember(silent[name]) : observeMember(access, name, isBrief),
      ]);
      const { machines = known(undefined, 'the inventory'), ...readings } = objects;
      const peerUrl = valueOf(member.host)?.peerUrl;
      const master: EtcdMaster = {
        name,
        node: mapReading(node, (object) => ({
          ...parseNode(object),
          ...(peerUrl && { internalIps: [hostOf(peerUrl)] }),
        })),
        machine: machineOf(name, node, machines),
        kubelet,
        certificates: notOnPlatform,
        ...member,
        ...readings,
      };
      return { master, node, machines };
    }),
  );
}

function readNodeObject(reader: ApiSession, name: string): Promise<Reading<NodeObject>> {
  return read(reader, `GET nodes/${name}`, (api) => readNode(api, name));
}

function machineOf(
  name: string,
  node: ObservedMaster['node'],
  all: ObservedMaster['machines'],
): EtcdMaster['machine'] {
  if (!all.known) return all;
  // Without the Node's annotation, a Machine may still name the node in its status.
  const annotations = valueOf(node)?.metadata?.annotations;
  return parsedReading(
    () => parseMachine(all.value ?? [], { name, annotations }),
    `${all.source} of ${name}`,
  );
}

function readKubeletLease(reader: ApiSession, name: string): Promise<EtcdMaster['kubelet']> {
  return read(reader, `GET leases/${name} in kube-node-lease`, async (api) => {
    const lease = await readLease(api, 'kube-node-lease', name);
    return parseKubeletLease(lease, Date.now() + api.clockOffsetMs());
  });
}

export async function readNodeAndCertificates(reader: ApiSession, name: string) {
  const [node, certificates] = await Promise.all([
    readNodeObject(reader, name),
    readCertificates(reader, name),
  ]);
  return { name, node: mapReading(node, parseNode), certificates };
}
