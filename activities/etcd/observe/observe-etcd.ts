import { hostOf } from '../../../domain/cluster/etcd/addresses.ts';
import { allCertsSecret, certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import type {
  EtcdMaster,
  EtcdObservation,
  NodeCertificates,
  UnreachableEndpoints,
} from '../../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../../domain/cluster/etcd/sighting.ts';
import type { Remediator } from '../../../domain/cluster/platform-view.ts';
import { known, notOnPlatform, type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import { onPlatform, platformOf } from '../../../domain/platform/index.ts';
import {
  type ApiSession,
  finalEndpoint,
  openApiSession,
  read,
  withResponseLimit,
} from '../../cluster/api-session.ts';
import { mapReading, parsedReading } from '../../cluster/readings.ts';
import { createBudget } from '../../connections/api/budget.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeObject } from '../../connections/objects/objects.ts';
import type { MachineObject } from '../../connections/objects/platform-objects.ts';
import * as platform from '../../connections/objects/platform-reads.ts';
import { readLease, readNode } from '../../connections/objects/reads.ts';
import {
  parseClusterVersion,
  parseEtcdOperator,
  parsePool,
  parseRemediators,
} from '../../platform/parse-platform.ts';
import { factsInAllCerts, factsOfSecret } from '../parse/certificates.ts';
import { parseEtcdPod, parseKubeletLease, parseMachine, parseNode } from '../parse/master.ts';
import { observeMember, unknownMember } from './observe-member.ts';
import { readCopyDestination } from './read-copy-destination.ts';

/** Three masters need about thirty calls and half a megabyte. */
const limits = { apiCalls: 120, bytes: 32 * 1024 * 1024 };

interface ObserveOptions {
  before?: Sighting | undefined;
  silent?: UnreachableEndpoints | undefined;
  forDiagnosis?: boolean;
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
    const [{ checks, ...readings }, masters, copies] = await Promise.all([
      platformOf(cluster).hasOperators ? readClusterObjects(reader) : withoutOperators(reader, cluster),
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
      ...(before === undefined ? {} : { before }),
      cost: budget.cost(),
    };
  } finally {
    reader.api?.close();
  }
}

export function readOperator(reader: ApiSession) {
  return read(reader, 'GET etcds/cluster', async (api) =>
    parseEtcdOperator(await platform.readStaticPodOperator(api, 'etcds')),
  );
}

async function readClusterObjects(reader: ApiSession) {
  const [operator, version, pools, topology, checks] = await Promise.all([
    readOperator(reader),
    read(reader, 'GET clusterversions/version', async (api) =>
      parseClusterVersion(await platform.readClusterVersion(api)),
    ),
    read(reader, 'GET machineconfigpools', async (api) => (await platform.listPools(api)).map(parsePool)),
    read(reader, 'GET infrastructures/cluster', async (api) => {
      const { status } = await platform.readInfrastructure(api);
      if (!status?.controlPlaneTopology) throw new Error('the control plane topology is not set');
      return { controlPlane: status.controlPlaneTopology };
    }),
    read(reader, 'GET machinehealthchecks, nodehealthchecks', readHealthChecks),
  ]);
  return { operator, version, pools, topology, checks };
}

async function withoutOperators(reader: ApiSession, { masters }: ClusterConnection) {
  const controlPlane = Object.keys(masters).length === 1 ? 'SingleReplica' : 'HighlyAvailable';
  return {
    operator: notOnPlatform,
    version: notOnPlatform,
    pools: notOnPlatform,
    topology: known({ controlPlane }, 'the inventory'),
    checks: await read(reader, 'GET nodehealthchecks', async (api) => ({
      machineChecks: [],
      nodeChecks: await platform.listNodeHealthChecks(api),
    })),
  };
}

async function readHealthChecks(api: Kubernetes) {
  const [machineChecks, nodeChecks] = await Promise.all([
    platform.listMachineHealthChecks(api),
    platform.listNodeHealthChecks(api),
  ]);
  return { machineChecks, nodeChecks };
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
  const ofOperator = platformOf(access.cluster).hasOperators ? operatorObjectsReader(reader) : undefined;
  return Promise.all(
    Object.keys(access.cluster.masters).map(async (name): Promise<ObservedMaster> => {
      const [node, kubelet, objects, member] = await Promise.all([
        readNodeObject(reader, name),
        readKubeletLease(reader, name),
        ofOperator?.(name),
        silent[name] ? unknownMember(silent[name]) : observeMember(access, name, isBrief),
      ]);
      const { machines = known(undefined, 'the inventory'), ...readings } = objects ?? {};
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

/** Reads the lists once for all masters. */
function operatorObjectsReader(reader: ApiSession) {
  const pods = read(reader, 'GET pods in openshift-etcd', platform.listEtcdPods);
  const machines = read(reader, 'GET machines', platform.listMachines);
  const allCerts = readAllCerts(reader);
  return async (name: string) => ({
    certificates: certificatesOf(name, await readOwnSecrets(reader, name), await allCerts),
    pod: mapReading(await pods, (all) => parseEtcdPod(all, name)),
    machines: await machines,
  });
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

function readOwnSecrets(reader: ApiSession, node: string): Promise<Reading<NodeCertificates['secrets']>> {
  const names = certificateSecrets(node);
  return read(reader, `GET secrets ${names.join(', ')}`, (api) =>
    Promise.all(names.map(async (name) => factsOfSecret(name, await platform.readEtcdSecret(api, name)))),
  );
}

/** Contains private keys: only the result of `factsInAllCerts` may leave this file. */
function readAllCerts(reader: ApiSession) {
  return read(reader, `GET secrets/${allCertsSecret}`, (api) => platform.readEtcdSecret(api, allCertsSecret));
}

export async function readNodeAndCertificates(reader: ApiSession, name: string) {
  const [node, secrets, allCerts] = await Promise.all([
    readNodeObject(reader, name),
    readOwnSecrets(reader, name),
    readAllCerts(reader),
  ]);
  return { name, node: mapReading(node, parseNode), certificates: certificatesOf(name, secrets, allCerts) };
}

function certificatesOf(
  node: string,
  secrets: Reading<NodeCertificates['secrets']>,
  allCerts: Reading<Awaited<ReturnType<typeof platform.readEtcdSecret>>>,
): EtcdMaster['certificates'] {
  if (!secrets.known) return secrets;
  if (!allCerts.known) return allCerts;
  const value = { secrets: secrets.value, inAllCerts: factsInAllCerts(node, allCerts.value) };
  return known(value, `${secrets.source}, ${allCertsSecret}`);
}
