import { allCertsSecret, certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import type {
  EtcdMaster,
  EtcdObservation,
  NodeCertificates,
} from '../../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../../domain/cluster/etcd/sighting.ts';
import type { Remediator } from '../../../domain/cluster/platform-view.ts';
import { known, type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import { type ApiLook, lookAtApi, reachedBy, read } from '../../cluster/api-look.ts';
import { mapReading, parsedReading } from '../../cluster/readings.ts';
import { createBudget } from '../../connections/api/budget.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeLane } from '../../connections/node/lane.ts';
import type { NodeObject } from '../../connections/objects/objects.ts';
import type { EtcdPodObject, MachineObject } from '../../connections/objects/platform-objects.ts';
import * as platform from '../../connections/objects/platform-reads.ts';
import { readLease, readNode } from '../../connections/objects/reads.ts';
import {
  parseClusterVersion,
  parseEtcdOperator,
  parsePool,
  parseRemediators,
} from '../../platform/parse-platform.ts';
import type { Silent } from '../contract.ts';
import { factsInAllCerts, factsOfSecret } from '../parse/certificates.ts';
import { parseEtcdPod, parseKubeletLease, parseMachine, parseNode } from '../parse/master.ts';
import { lookAtMember, type MemberLook, unseenMember } from './look-at-member.ts';
import { readCopyPlace } from './read-copy-place.ts';

/** Three masters need about thirty calls and half a megabyte. */
const limits = { apiCalls: 120, bytes: 32 * 1024 * 1024 };

/** Unreadable values are returned as unknown, with the reason. Throws only if `signal` aborts. */
export async function observeEtcd(
  cluster: ClusterConnection,
  lane: NodeLane,
  {
    before,
    silent,
    signal,
  }: { before?: Sighting | undefined; silent?: Silent | undefined; signal: AbortSignal },
): Promise<EtcdObservation> {
  const at = new Date().toISOString();
  const budget = createBudget(limits);
  const look = silent?.api
    ? { api: undefined, endpoint: Promise.resolve(silent.api) }
    : await lookAtApi(cluster, lane, budget, signal);
  try {
    const [around, masters, copies] = await Promise.all([
      lookAround(look),
      lookAtMasters(cluster, look, silent?.masters ?? {}, (name) => lookAtMember(lane, name, signal)),
      readCopyPlace(cluster),
    ]);
    signal.throwIfAborted();
    const { checks, ...readings } = around;
    return {
      cluster: cluster.name,
      at,
      api: await reachedBy(look),
      masters: masters.map(({ master }) => master),
      ...readings,
      remediators: remediatorsOf(checks, masters),
      copies,
      ...(before === undefined ? {} : { before }),
      cost: budget.cost(),
    };
  } finally {
    look.api?.close();
  }
}

/** Reads the cluster-wide objects. */
async function lookAround(look: ApiLook) {
  const [operator, version, pools, topology, checks] = await Promise.all([
    read(look, 'GET etcds/cluster', async (api) =>
      parseEtcdOperator(await platform.readStaticPodOperator(api, 'etcds')),
    ),
    read(look, 'GET clusterversions/version', async (api) =>
      parseClusterVersion(await platform.readClusterVersion(api)),
    ),
    read(look, 'GET machineconfigpools', async (api) => (await platform.listPools(api)).map(parsePool)),
    read(look, 'GET infrastructures/cluster', async (api) => {
      const { status } = await platform.readInfrastructure(api);
      if (!status?.controlPlaneTopology) throw new Error('the control plane topology is not set');
      return { controlPlane: status.controlPlaneTopology };
    }),
    read(look, 'GET machinehealthchecks, nodehealthchecks', readHealthChecks),
  ]);
  return { operator, version, pools, topology, checks };
}

async function readHealthChecks(api: Kubernetes) {
  const [machineChecks, nodeChecks] = await Promise.all([
    platform.listMachineHealthChecks(api),
    platform.listNodeHealthChecks(api),
  ]);
  return { machineChecks, nodeChecks };
}

type HealthChecks = Awaited<ReturnType<typeof readHealthChecks>>;

interface SeenMaster {
  master: EtcdMaster;
  node: Reading<NodeObject>;
  /** Undefined when the cluster has no Machine API. */
  machines: Reading<MachineObject[] | undefined>;
}

/** A health check can remediate a master if its selector matches the master's labels. */
function remediatorsOf(checks: Reading<HealthChecks>, seen: SeenMaster[]): Reading<Remediator[]> {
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
  const there = values.filter((value) => value !== undefined);
  return there.length === values.length ? there : undefined;
}

function lookAtMasters(
  cluster: ClusterConnection,
  look: ApiLook,
  silent: Silent['masters'],
  lookAt: (name: string) => Promise<MemberLook>,
): Promise<SeenMaster[]> {
  // Read once for all masters.
  const pods = read(look, 'GET pods in openshift-etcd', platform.listEtcdPods);
  const machines = read(look, 'GET machines', platform.listMachines);
  const allCerts = readAllCerts(look);
  return Promise.all(
    Object.keys(cluster.masters).map(async (name): Promise<SeenMaster> => {
      const object = readNodeObject(look, name);
      const own = object.then((seen) => mapReading(seen, parseNode));
      const [kubelet, secrets, seen] = await Promise.all([
        readKubeletLease(look, name),
        readOwnSecrets(look, name),
        silent[name] ? unseenMember(silent[name]) : lookAt(name),
      ]);
      const node = await object;
      const whole = await machines;
      const master: EtcdMaster = {
        name,
        node: await own,
        machine: await machineOf(name, node, machines),
        pod: mapReading(await pods, (all: EtcdPodObject[]) => parseEtcdPod(all, name)),
        kubelet,
        host: seen.host,
        view: seen.view,
        certificates: certificatesOf(name, secrets, await allCerts),
        room: seen.room,
      };
      return { master, node, machines: whole };
    }),
  );
}

function readNodeObject(look: ApiLook, name: string): Promise<Reading<NodeObject>> {
  return read(look, `GET nodes/${name}`, (api) => readNode(api, name));
}

export async function readMaster(look: ApiLook, name: string): Promise<EtcdMaster['node']> {
  return mapReading(await readNodeObject(look, name), parseNode);
}

async function machineOf(
  name: string,
  node: Reading<NodeObject>,
  machines: Promise<Reading<MachineObject[] | undefined>>,
): Promise<EtcdMaster['machine']> {
  const all = await machines;
  if (!all.known) return all;
  // Without the Node's annotation, a Machine may still name the node in its status.
  const annotations = valueOf(node)?.metadata?.annotations;
  return parsedReading(
    () => parseMachine(all.value ?? [], { name, annotations }),
    `${all.source} of ${name}`,
  );
}

function readKubeletLease(look: ApiLook, name: string): Promise<EtcdMaster['kubelet']> {
  return read(look, `GET leases/${name} in kube-node-lease`, async (api) => {
    const lease = await readLease(api, 'kube-node-lease', name);
    return parseKubeletLease(lease, Date.now() + api.clockOffsetMs());
  });
}

function readOwnSecrets(look: ApiLook, node: string): Promise<Reading<NodeCertificates['secrets']>> {
  const names = certificateSecrets(node);
  return read(look, `GET secrets ${names.join(', ')}`, (api) =>
    Promise.all(names.map(async (name) => factsOfSecret(name, await platform.readEtcdSecret(api, name)))),
  );
}

/** Contains private keys: only the result of `factsInAllCerts` may leave this file. */
function readAllCerts(look: ApiLook) {
  return read(look, `GET secrets/${allCertsSecret}`, (api) => platform.readEtcdSecret(api, allCertsSecret));
}

export async function readCertificates(look: ApiLook, node: string): Promise<EtcdMaster['certificates']> {
  const [secrets, allCerts] = await Promise.all([readOwnSecrets(look, node), readAllCerts(look)]);
  return certificatesOf(node, secrets, allCerts);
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
