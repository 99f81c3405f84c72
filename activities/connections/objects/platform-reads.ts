import { etcdNamespace } from '../../../domain/cluster/etcd/names.ts';
import { failure } from '../../common/failure.ts';
import type { Kubernetes } from '../api/kubernetes.ts';
import { listAll, listAsTable, readAsTable } from './lists.ts';
import type { PodObject, SecretObject } from './objects.ts';
import type {
  BareMetalHostObject,
  ClusterOperatorObject,
  ClusterVersionObject,
  DeploymentObject,
  EtcdPodObject,
  InfrastructureObject,
  MachineHealthCheckObject,
  MachineObject,
  NodeHealthCheckObject,
  PoolObject,
  StaticPodOperatorObject,
} from './platform-objects.ts';
import { orUndefined, readUnlessGone } from './reads.ts';
import {
  clusterOperatorTableView,
  clusterVersionTableView,
  hostTableView,
  podTableView,
  poolTableView,
} from './table-views.ts';

/** All reads of OpenShift-specific objects. They are also listed in deploy/rbac/README.md. */

const config = '/apis/config.openshift.io/v1';
const pools = '/apis/machineconfiguration.openshift.io/v1/machineconfigpools';
const machineApi = '/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api';
/** More masters, Machines or pools than any cluster has. */
const MAX_OBJECTS = 5000;

export function listEtcdPods(api: Kubernetes): Promise<EtcdPodObject[]> {
  const query = { labelSelector: 'app=etcd' };
  return listAll<EtcdPodObject>(api, `/api/v1/namespaces/${etcdNamespace}/pods`, query, MAX_OBJECTS);
}

export function readClusterVersion(api: Kubernetes): Promise<ClusterVersionObject> {
  return api.get(`${config}/clusterversions/version`);
}

export function readInfrastructure(api: Kubernetes): Promise<InfrastructureObject> {
  return api.get(`${config}/infrastructures/cluster`);
}

export function listPools(api: Kubernetes): Promise<PoolObject[]> {
  return listAll(api, pools, {}, MAX_OBJECTS);
}

export function readClusterVersionAsTable(api: Kubernetes): Promise<ClusterVersionObject> {
  return readAsTable(api, `${config}/clusterversions/version`, clusterVersionTableView);
}

export function listPoolsAsTable(api: Kubernetes): Promise<PoolObject[]> {
  return listAsTable(api, pools, {}, poolTableView, MAX_OBJECTS);
}

/** Undefined when the cluster has no Machine API. An API server that is still starting returns 503, never 404. */
export function listMachines(api: Kubernetes): Promise<MachineObject[] | undefined> {
  return orUndefined(listAll<MachineObject>(api, `${machineApi}/machines`, {}, MAX_OBJECTS));
}

export async function listMachineHealthChecks(api: Kubernetes): Promise<MachineHealthCheckObject[]> {
  const path = `${machineApi}/machinehealthchecks`;
  return (await orUndefined(listAll<MachineHealthCheckObject>(api, path, {}, MAX_OBJECTS))) ?? [];
}

/** Most clusters do not have the Node Health Check operator. */
export async function listNodeHealthChecks(api: Kubernetes): Promise<NodeHealthCheckObject[]> {
  const path = '/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks';
  return (await orUndefined(listAll<NodeHealthCheckObject>(api, path, {}, MAX_OBJECTS))) ?? [];
}

/** Undefined if not found. The secret contains a private key: callers may pass on only certificate details. */
export async function readEtcdSecret(api: Kubernetes, name: string): Promise<SecretObject | undefined> {
  const path = `/api/v1/namespaces/${etcdNamespace}/secrets/${encodeURIComponent(name)}`;
  return (await readUnlessGone(api, path)) as SecretObject | undefined;
}

/** `plural`: the resource name, such as `etcds`. */
export function readStaticPodOperator(api: Kubernetes, plural: string): Promise<StaticPodOperatorObject> {
  return api.get(`/apis/operator.openshift.io/v1/${plural}/cluster`);
}

/** Reads table rows; only unsettled operators are read in full. */
export function listClusterOperators(api: Kubernetes): Promise<ClusterOperatorObject[]> {
  return listAsTable(api, `${config}/clusteroperators`, {}, clusterOperatorTableView, MAX_OBJECTS);
}

const metal3Namespace = 'openshift-machine-api';

/** Reads table rows; only stuck hosts are read in full. */
export function listHosts(api: Kubernetes): Promise<BareMetalHostObject[]> {
  const path = `/apis/metal3.io/v1alpha1/namespaces/${metal3Namespace}/baremetalhosts`;
  return listAsTable(api, path, {}, hostTableView, MAX_OBJECTS);
}

/** Undefined if not found, as on every platform except bare metal. */
export function readMetal3(api: Kubernetes): Promise<DeploymentObject | undefined> {
  return orUndefined(api.get(`/apis/apps/v1/namespaces/${metal3Namespace}/deployments/metal3`));
}

/** Uses the labels in the deployment's selector. */
export async function listPodsOfDeployment(
  api: Kubernetes,
  { metadata = {}, spec = {} }: DeploymentObject,
): Promise<PodObject[]> {
  const labels = Object.entries(spec.selector?.matchLabels ?? {});
  if (labels.length === 0)
    throw failure('ApiUnreachable', `deployment ${metadata.name} has no matchLabels selector`);
  const labelSelector = labels.map(([label, value]) => `${label}=${value}`).join(',');
  return listAll(api, `/api/v1/namespaces/${metal3Namespace}/pods`, { labelSelector }, 100);
}

const operatorPods = '/api/v1/namespaces/openshift-etcd-operator/pods';

/** The last ten minutes of the log, up to 256 KiB. Throws if the operator is not running. */
export async function readEtcdOperatorLog(api: Kubernetes): Promise<string> {
  const query = { resourceVersion: '0', labelSelector: 'app=etcd-operator' } as const;
  const pods = await listAsTable(api, operatorPods, query, podTableView, MAX_OBJECTS);
  const name = pods.find(({ status }) => status?.phase === 'Running')?.metadata?.name;
  if (name === undefined) throw failure('ApiUnreachable', 'no etcd operator pod is running');
  return api.log(`${operatorPods}/${encodeURIComponent(name)}/log`, {
    container: 'etcd-operator',
    sinceSeconds: '600',
    tailLines: '500',
    limitBytes: String(256 * 1024),
  });
}
