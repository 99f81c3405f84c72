import {
  bootstrapNamespace,
  bootstrapSecretName,
  clientSigner,
} from '../../../domain/cluster/kubelet/names.ts';
import { failure } from '../../common/failure.ts';
import { isNotFound, isObjectGone } from '../api/kubernetes-errors.ts';
import type { Kubernetes } from '../api/kubernetes.ts';
import { listAll, listAsTable, pagesOf } from './lists.ts';
import type {
  ApiServiceObject,
  CsrObject,
  EventObject,
  LeaseObject,
  NodeObject,
  ObjectList,
  PodObject,
  SecretObject,
} from './objects.ts';
import { apiServiceTableView, csrTableView, nodeTableView, podTableView } from './table-views.ts';

/** All reads of core Kubernetes objects. They are also listed in deploy/rbac/README.md. */

export const csrPath = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
/** A kubelet creates about four CSRs an hour. This is ten times the machine-approver's limit; more is an attack. */
const MAX_CSRS = 5000;

/** Reads from the watch cache: fresh enough for diagnosis, and no load on etcd. */
const recent = { resourceVersion: '0' } as const;

export function readVersion(api: Kubernetes): Promise<{ gitVersion?: string }> {
  return api.get('/version');
}

export function readNode(api: Kubernetes, name: string): Promise<NodeObject> {
  return api.get(`/api/v1/nodes/${encodeURIComponent(name)}`);
}

/** More than any cluster has. */
const MAX_NODES = 10_000;

/** All Nodes, as table rows. Full objects would take megabytes, mostly image names. */
export function listNodes(api: Kubernetes): Promise<NodeObject[]> {
  return listAsTable(api, '/api/v1/nodes', recent, nodeTableView, MAX_NODES);
}

/** Undefined if not found. */
export async function readLease(
  api: Kubernetes,
  namespace: string,
  name: string,
): Promise<LeaseObject | undefined> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${encodeURIComponent(name)}`;
  return orUndefined(api.get<LeaseObject>(path));
}

/** Full Node objects, including all addresses. */
export function listFullNodes(api: Kubernetes): Promise<NodeObject[]> {
  return listAll(api, '/api/v1/nodes', recent, MAX_NODES);
}

/** A few masters and a few other Nodes, to identify the platform. */
export async function listSomeNodes(api: Kubernetes): Promise<NodeObject[]> {
  const queries = [
    { labelSelector: 'node-role.kubernetes.io/control-plane' },
    { labelSelector: 'node-role.kubernetes.io/master' },
    {},
  ];
  const lists = await Promise.all(
    queries.map((query) => api.get<ObjectList<NodeObject>>('/api/v1/nodes', { ...query, limit: '3' })),
  );
  return lists.flatMap(({ items = [] }) => items);
}

/** The Leases show when each kubelet last sent a heartbeat. */
export function listNodeLeases(api: Kubernetes): Promise<LeaseObject[]> {
  return listAll(api, '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases', recent, MAX_NODES);
}

const MAX_PODS = 10_000;

/**
 * Lists a node's mirror pods as table rows. The API server rejects mirror pods that have a service account and assigns
 * one to all other pods. Searches every namespace, because a manifest can name any.
 */
export function listMirrorPods(api: Kubernetes, node: string): Promise<PodObject[]> {
  const fieldSelector = `spec.nodeName=${node},spec.serviceAccountName=`;
  return listAsTable(api, '/api/v1/pods', { ...recent, fieldSelector }, podTableView, MAX_PODS);
}

/** The same with their specs, which is several times larger. */
export function listWholeMirrorPods(api: Kubernetes, node: string): Promise<PodObject[]> {
  const fieldSelector = `spec.nodeName=${node},spec.serviceAccountName=`;
  return listAll(api, '/api/v1/pods', { ...recent, fieldSelector }, MAX_PODS);
}

/** The API servers' pods, under the labels of OpenShift and of most other installers. Only their metadata is complete. */
export async function listApiServerPods(api: Kubernetes): Promise<PodObject[]> {
  const lists = await Promise.all(
    ['component=kube-apiserver', 'k8s-app=kube-apiserver', 'app=openshift-kube-apiserver'].map(
      (labelSelector) =>
        listAsTable(api, '/api/v1/pods', { ...recent, labelSelector }, podTableView, MAX_PODS),
    ),
  );
  return lists.flat();
}

/** Guard and installer pods of the static-pod operators, on all masters. */
export function listOperatorPods(api: Kubernetes): Promise<PodObject[]> {
  const query = {
    ...recent,
    labelSelector: 'app in (guard,installer)',
    fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed',
  };
  return listAll(api, '/api/v1/pods', query, MAX_PODS);
}

export function readFirstLogByte(
  api: Kubernetes,
  { namespace, name }: { namespace: string; name: string },
  container: string,
): Promise<string> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/log`;
  return api.log(path, { container, tailLines: '1', limitBytes: '1' });
}

const MAX_API_SERVICES = 5000;

/** Reads table rows; only unavailable APIs are read in full. */
export function listApiServices(api: Kubernetes): Promise<ApiServiceObject[]> {
  const path = '/apis/apiregistration.k8s.io/v1/apiservices';
  return listAsTable(api, path, recent, apiServiceTableView, MAX_API_SERVICES);
}

/** Only the first page: events have no watch cache, and a broken cluster can have very many. */
export async function listWarningEvents(api: Kubernetes): Promise<EventObject[]> {
  const query = { fieldSelector: 'type=Warning', limit: '500' };
  return (await api.get<ObjectList<EventObject>>('/api/v1/events', query)).items ?? [];
}

export async function listClientCsrs(api: Kubernetes): Promise<CsrObject[]> {
  return listAll(api, csrPath, { fieldSelector: `spec.signerName=${clientSigner}` }, MAX_CSRS);
}

/** CSRs for all signers, as table rows. Only pending kubelet CSRs are read in full. */
export function listCsrsAsTable(api: Kubernetes): Promise<CsrObject[]> {
  return listAsTable(api, csrPath, recent, csrTableView, 2 * MAX_CSRS);
}

/** Two thousand kubelets exceed this after waiting for a day; some CSRs must then be deleted manually. */
const MAX_PAGED_CSRS = 100_000;

/** CSRs for all signers and in any state, read from etcd. */
export function pagesOfCsrs(api: Kubernetes): AsyncGenerator<CsrObject[]> {
  return pagesOf(api, csrPath, {}, MAX_PAGED_CSRS);
}

export function readCsr(api: Kubernetes, name: string): Promise<CsrObject | undefined> {
  return orUndefined(api.get<CsrObject>(`${csrPath}/${encodeURIComponent(name)}`));
}

/** Undefined if not found. The secret contains a token, which must not leave the activity. */
export function readBootstrapSecret(api: Kubernetes): Promise<SecretObject | undefined> {
  return orUndefined(
    api.get<SecretObject>(`/api/v1/namespaces/${bootstrapNamespace}/secrets/${bootstrapSecretName}`),
  );
}

/** Reads the target object of a temporary override. Throws `PreconditionFailed` if it does not exist. */
export async function readOverrideTarget(api: Kubernetes, path: string): Promise<unknown> {
  const object = await readUnlessGone(api, path);
  if (object === undefined) throw noSuchObject(path);
  return object;
}

/**
 * Returns undefined only if the object was definitely deleted. Throws if the server does not recognize the kind either,
 * because it may be the wrong server or still starting.
 */
export async function readUnlessGone(api: Kubernetes, path: string): Promise<unknown> {
  return api.get<unknown>(path).catch((error: unknown) => {
    if (isObjectGone(error)) return undefined;
    throw isNotFound(error) ? noSuchObject(path) : error;
  });
}

function noSuchObject(path: string): Error {
  return failure('PreconditionFailed', `GET ${path}: object not found`);
}

export async function orUndefined<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (isNotFound(error)) return undefined;
    throw error;
  });
}
