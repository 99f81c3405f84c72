import { allCertsSecret, certificateSecrets } from '../../../domain/cluster/etcd/names.ts';
import type { NodeCertificates } from '../../../domain/cluster/etcd/observation.ts';
import type { OverridableSetting } from '../../../domain/cluster/observation.ts';
import type { Metal3, PlatformView, StaticPodOperator } from '../../../domain/cluster/platform-view.ts';
import { known, type Reading } from '../../../domain/cluster/reading.ts';
import { activeTargets, isOverrideTarget, overrideTargets } from '../../../domain/overrides/override.ts';
import { readOverrideIn } from '../../../domain/overrides/rules.ts';
import { redact } from '../../common/redact.ts';
import { isNotFound, isObjectGone } from '../../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import * as platform from '../../connections/objects/platform-reads.ts';
import { readOverrideTarget } from '../../connections/objects/reads.ts';
import { type ApiSession, read, readUnlessBrief } from '../control-plane/api-session.ts';
import { mapReading } from '../control-plane/readings.ts';
import { factsInAllCerts, factsOfSecret } from '../etcd/parse/certificates.ts';
import { parseEtcdPod } from '../etcd/parse/master.ts';
import { parseClusterOperator, parseHosts, parseMetal3, parseStaticPodOperator } from './parse-operators.ts';
import { parseClusterVersion, parseEtcdOperator, parsePool } from './parse-platform.ts';

const operators = {
  etcd: 'etcds',
  kubeapiserver: 'kubeapiservers',
  kubecontrollermanager: 'kubecontrollermanagers',
  kubescheduler: 'kubeschedulers',
} as const;

/** Reads what OpenShift's operators report about the masters. */
export async function readOperators(session: ApiSession): Promise<Omit<PlatformView, 'remediators'>> {
  const readKind = <T, U>(source: string, load: (api: Kubernetes) => Promise<T>, parse: (value: T) => U) =>
    read(
      session,
      source,
      ifKindExists((api) => load(api).then(parse)),
    );
  // A table does not show whether a pool is paused, which matters only once there is a fault.
  const listPools = session.isBrief ? platform.listPoolsAsTable : platform.listPools;
  const [staticPods, clusterOperators, version, pools, hosts, metal3] = await Promise.all([
    readUnlessBrief(session, 'GET operator.openshift.io/v1 …/cluster', ifKindExists(readStaticPodOperators)),
    readKind('GET clusteroperators', platform.listClusterOperators, (all) => all.map(parseClusterOperator)),
    readKind('GET clusterversions/version', platform.readClusterVersionAsTable, parseClusterVersion),
    readKind('GET machineconfigpools', listPools, (all) => all.map(parsePool)),
    readKind('GET baremetalhosts in openshift-machine-api', platform.listHosts, parseHosts),
    readUnlessBrief(session, 'GET deployments/metal3 in openshift-machine-api', readMetal3),
  ]);
  return { operators: staticPods, clusterOperators, metal3, version, pools, hosts };
}

/** Returns `none` if the cluster does not have this kind. A missing object of an existing kind is an error. */
function ifKindExists<T>(load: (api: Kubernetes) => Promise<T>): (api: Kubernetes) => Promise<T | 'none'> {
  return (api) =>
    load(api).catch((error: unknown) => {
      if (isNotFound(error) && !isObjectGone(error)) return 'none' as const;
      throw error;
    });
}

function readStaticPodOperators(api: Kubernetes): Promise<StaticPodOperator[]> {
  const kinds = Object.keys(operators) as (keyof typeof operators)[];
  return Promise.all(
    kinds.map(async (kind) =>
      parseStaticPodOperator(kind, await platform.readStaticPodOperator(api, operators[kind])),
    ),
  );
}

async function readMetal3(api: Kubernetes): Promise<Metal3 | 'none'> {
  const deployment = await platform.readMetal3(api);
  if (!deployment) return 'none';
  return parseMetal3(deployment, await platform.listPodsOfDeployment(api, deployment));
}

/** An object that is missing, or that cpr may not read, cannot carry one of cpr's temporary overrides. */
export async function readOverrides(session: ApiSession): Promise<OverridableSetting[]> {
  // An override that no release sets anymore is harmless if it is still in place.
  const targets = Object.keys(session.isBrief ? activeTargets : overrideTargets).filter(isOverrideTarget);
  const settings = await Promise.all(
    targets.map(async (target) => {
      const { object } = overrideTargets[target];
      const lease = await read(session, `GET ${object}`, async (api) =>
        readOverrideIn(await readOverrideTarget(api, object), target),
      );
      return { target, lease };
    }),
  );
  const notOurs = ['ApiForbidden', 'PreconditionFailed'];
  return settings.filter(({ lease }) => lease.known || !notOurs.includes(lease.cause ?? ''));
}

export async function readRelease(api: Kubernetes): Promise<{ openshift?: string }> {
  const [{ version } = {}] = (await platform.readClusterVersion(api)).status?.history ?? [];
  return version === undefined ? {} : { openshift: redact(version, 60) };
}

export function readOperator(session: ApiSession) {
  return read(session, 'GET etcds/cluster', async (api) =>
    parseEtcdOperator(await platform.readStaticPodOperator(api, 'etcds')),
  );
}

export async function readEtcdObjects(session: ApiSession) {
  const [operator, version, pools, topology] = await Promise.all([
    readOperator(session),
    read(session, 'GET clusterversions/version', async (api) =>
      parseClusterVersion(await platform.readClusterVersion(api)),
    ),
    read(session, 'GET machineconfigpools', async (api) => (await platform.listPools(api)).map(parsePool)),
    read(session, 'GET infrastructures/cluster', async (api) => {
      const { status } = await platform.readInfrastructure(api);
      if (!status?.controlPlaneTopology) throw new Error('the control plane topology is not set');
      return { controlPlane: status.controlPlaneTopology };
    }),
  ]);
  return { operator, version, pools, topology };
}

/** Reads the lists once for all masters. */
export function memberObjectsReader(session: ApiSession) {
  const pods = read(session, 'GET pods in openshift-etcd', platform.listEtcdPods);
  const machines = read(session, 'GET machines', platform.listMachines);
  const allCerts = readAllCerts(session);
  return async (name: string) => ({
    certificates: await readCertificates(session, name, allCerts),
    pod: mapReading(await pods, (all) => parseEtcdPod(all, name)),
    machines: await machines,
  });
}

/** Contains private keys: only the result of `factsInAllCerts` may leave this file. */
function readAllCerts(session: ApiSession) {
  return read(session, `GET secrets/${allCertsSecret}`, (api) =>
    platform.readEtcdSecret(api, allCertsSecret),
  );
}

export async function readCertificates(
  session: ApiSession,
  node: string,
  readingAllCerts = readAllCerts(session),
): Promise<Reading<NodeCertificates>> {
  const names = certificateSecrets(node);
  const [secrets, allCerts] = await Promise.all([
    read(session, `GET secrets ${names.join(', ')}`, (api) =>
      Promise.all(names.map(async (name) => factsOfSecret(name, await platform.readEtcdSecret(api, name)))),
    ),
    readingAllCerts,
  ]);
  if (!secrets.known) return secrets;
  if (!allCerts.known) return allCerts;
  const value = { secrets: secrets.value, inAllCerts: factsInAllCerts(node, allCerts.value) };
  return known(value, `${secrets.source}, ${allCertsSecret}`);
}
