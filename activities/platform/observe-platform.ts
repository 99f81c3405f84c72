import type {
  Metal3,
  PlatformView,
  Remediator,
  StaticPodOperator,
} from '../../domain/cluster/platform-view.ts';
import { known } from '../../domain/cluster/reading.ts';
import { type ApiSession, read, readUnlessBrief } from '../cluster/api-session.ts';
import { isNotFound, isObjectGone } from '../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import * as platform from '../connections/objects/platform-reads.ts';
import * as reads from '../connections/objects/reads.ts';
import { parseClusterOperator, parseHosts, parseMetal3, parseStaticPodOperator } from './parse-operators.ts';
import { parseClusterVersion, parsePool, parseRemediators } from './parse-platform.ts';

const operators = {
  etcd: 'etcds',
  kubeapiserver: 'kubeapiservers',
  kubecontrollermanager: 'kubecontrollermanagers',
  kubescheduler: 'kubeschedulers',
} as const;

const none = known('none' as const, 'the inventory');
const withoutOperators = {
  operators: none,
  clusterOperators: none,
  metal3: none,
  version: none,
  pools: none,
  hosts: none,
};

/** Reads what OpenShift's operators report about the masters. */
export async function readPlatform(
  session: ApiSession,
  masters: string[],
  hasOperators = true,
): Promise<PlatformView> {
  if (!hasOperators) {
    const remediators = await read(session, 'GET nodehealthchecks', (api) =>
      readRemediators(api, session.isBrief ? [] : masters, false),
    );
    return { ...withoutOperators, remediators };
  }
  const readKind = <T, U>(source: string, load: (api: Kubernetes) => Promise<T>, parse: (value: T) => U) =>
    read(
      session,
      source,
      ifKindExists((api) => load(api).then(parse)),
    );
  const [staticPods, clusterOperators, version, pools, hosts, metal3, remediators] = await Promise.all([
    readUnlessBrief(session, 'GET operator.openshift.io/v1 …/cluster', ifKindExists(readOperators)),
    readKind('GET clusteroperators', platform.listClusterOperators, (all) => all.map(parseClusterOperator)),
    readKind('GET clusterversions/version', platform.readClusterVersionAsTable, parseClusterVersion),
    readKind('GET machineconfigpools', platform.listPoolsAsTable, (all) => all.map(parsePool)),
    readKind('GET baremetalhosts in openshift-machine-api', platform.listHosts, parseHosts),
    readUnlessBrief(session, 'GET deployments/metal3 in openshift-machine-api', readMetal3),
    read(session, 'GET machinehealthchecks, nodehealthchecks', (api) =>
      readRemediators(api, session.isBrief ? [] : masters),
    ),
  ]);
  return { operators: staticPods, clusterOperators, metal3, remediators, version, pools, hosts };
}

/** Returns `none` if the cluster does not have this kind. A missing object of an existing kind is an error. */
function ifKindExists<T>(load: (api: Kubernetes) => Promise<T>): (api: Kubernetes) => Promise<T | 'none'> {
  return (api) =>
    load(api).catch((error: unknown) => {
      if (isNotFound(error) && !isObjectGone(error)) return 'none' as const;
      throw error;
    });
}

function readOperators(api: Kubernetes): Promise<StaticPodOperator[]> {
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

/** Reads Machines and Nodes only if a health check could select them. With no `masters`, any check may cover one. */
export async function readRemediators(
  api: Kubernetes,
  masters: string[],
  hasMachines = true,
): Promise<Remediator[]> {
  const [machineChecks, nodeChecks] = await Promise.all([
    hasMachines ? platform.listMachineHealthChecks(api) : [],
    platform.listNodeHealthChecks(api),
  ]);
  if (masters.length === 0)
    return parseRemediators({ machineChecks, nodeChecks, machineLabels: undefined, nodeLabels: undefined });
  const [machines, nodes] = await Promise.all([
    machineChecks.length === 0 ? [] : platform.listMachines(api),
    nodeChecks.length === 0 ? [] : Promise.all(masters.map((name) => reads.readNode(api, name))),
  ]);
  const ofMasters = (machines ?? []).filter(({ status }) => masters.includes(status?.nodeRef?.name ?? ''));
  return parseRemediators({
    machineChecks,
    nodeChecks,
    nodeLabels: nodes.map(({ metadata }) => metadata?.labels ?? {}),
    // If a master has no Machine, any health check may select it.
    machineLabels:
      ofMasters.length < masters.length ? undefined : ofMasters.map(({ metadata }) => metadata?.labels ?? {}),
  });
}
