import { isDeepStrictEqual } from 'node:util';
import type { Manifest } from '../../../activities/access/own-names.ts';
import type { Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import type { ObjectMeta } from '../../../activities/connections/objects/objects.ts';
import { orUndefined } from '../../../activities/connections/objects/reads.ts';
import { poll } from '../../../lib/wait.ts';
import { setupFailed, setupRefused } from '../error.ts';
import type { Step } from '../step.ts';

/** Manages the objects that setup creates in a cluster. Labels identify them. */

const manager = 'cpr-setup';
const managedBy = 'app.kubernetes.io/managed-by';
/** The cluster's name in the inventory. */
const instance = 'app.kubernetes.io/instance';

const DELETE_TIMEOUT_S = 60;

/** In deletion order: bindings before roles. */
const plurals: Record<string, string> = {
  ClusterRoleBinding: 'clusterrolebindings',
  RoleBinding: 'rolebindings',
  ClusterRole: 'clusterroles',
  Role: 'roles',
  ServiceAccount: 'serviceaccounts',
  Namespace: 'namespaces',
};
const kinds = Object.keys(plurals);

export interface ObjectChange {
  manifest: Manifest;
  change: Step['change'];
}

type Live = Manifest & { metadata: ObjectMeta };

/**
 * Returns the changes needed for the cluster to have exactly these objects. Manually created objects get the same
 * permissions but no labels, so setup never removes them.
 */
export async function compareObjects(
  api: Kubernetes,
  cluster: string,
  wanted: Manifest[],
): Promise<ObjectChange[]> {
  const managed = await listManagedObjects(api);
  refuseOtherName(managed, cluster);
  const namespaces = await namespacesIn(api, wanted);
  const changes = await Promise.all(wanted.map((manifest) => compare(api, cluster, manifest, namespaces)));
  const keys = new Set(wanted.map(pathOf));
  const stale = managed.filter((one) => !keys.has(pathOf(one)));
  return [...changes, ...stale.map((manifest) => ({ manifest, change: 'remove' as const }))];
}

/** Lists all objects that setup created, in deletion order. */
export async function listManagedObjects(api: Kubernetes): Promise<Live[]> {
  const query = { labelSelector: `${managedBy}=${manager}` };
  const lists = await Promise.all(
    kinds.map(async (kind) => {
      const path = `${groupOf(kind)}/${plurals[kind]}`;
      const { items = [] } = await api.get<{ items?: Live[] }>(path, query);
      return items.map(({ metadata }): Live => ({ kind, apiVersion: versionOf(kind), metadata }));
    }),
  );
  return lists.flat();
}

/** A cluster with two names would have two locks, so two recoveries could run on it concurrently. */
export function refuseOtherName(managed: Live[], cluster: string): void {
  const other = managed.map(({ metadata }) => metadata.labels?.[instance]).find((name) => name !== cluster);
  if (other === undefined) return;
  throw setupRefused(
    `This cluster is already set up as ${other}.`,
    `Use that name, or first run \`cpr setup ${other} --remove\` with the inventory that lists it.`,
  );
}

export async function applyObject(api: Kubernetes, manifest: Manifest): Promise<void> {
  await api.apply(pathOf(manifest), manifest, { manager, dryRun: false });
}

/** Waits for the deletion: a namespace terminates only after its contents are deleted. */
export async function removeObject(api: Kubernetes, manifest: Manifest): Promise<void> {
  const { uid } = manifest.metadata as ObjectMeta;
  const options = { apiVersion: 'v1', kind: 'DeleteOptions', ...(uid && { preconditions: { uid } }) };
  await orUndefined(api.delete(pathOf(manifest), options));
  const isGone = async () => (await orUndefined(api.get(pathOf(manifest)))) === undefined;
  if (!(await poll(isGone, { maxTries: DELETE_TIMEOUT_S, everyMs: 1000 }))) throw beingDeleted(manifest);
}

function beingDeleted({ kind, metadata: { name } }: Manifest): Error {
  return setupFailed(
    `The ${kind} ${name} is still being deleted.`,
    "Wait for the deletion to finish, then run the command again. If it takes minutes, check the object's status.",
  );
}

/** Lists objects that others created in a cpr namespace, ignoring those the platform adds to every namespace. */
export async function foreignObjects(api: Kubernetes, namespace: string): Promise<string[]> {
  const lists = await Promise.all(
    ['pods', 'configmaps', 'secrets', 'persistentvolumeclaims', 'serviceaccounts'].map(async (plural) => {
      const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/${plural}`;
      const { items = [] } = await api.get<{ items?: Live[] }>(path);
      return items.filter(isForeign).map(({ metadata }) => `${plural}/${metadata.name}`);
    }),
  );
  return lists.flat();
}

const platformObjectNames =
  /^(kube-root-ca\.crt|openshift-service-ca\.crt|(default|builder|deployer)(-(token|dockercfg)-.*)?|cpr-(token|dockercfg)-.*)$/;

function isForeign({ metadata }: Live): boolean {
  return metadata.labels?.[managedBy] !== manager && !platformObjectNames.test(metadata.name);
}

async function compare(
  api: Kubernetes,
  cluster: string,
  manifest: Manifest,
  namespaces: Set<string>,
): Promise<ObjectChange> {
  const { namespace } = manifest.metadata;
  if (namespace !== undefined && !namespaces.has(namespace)) return { manifest, change: 'left out' };
  const live = await orUndefined(api.get<Live>(pathOf(manifest)));
  if (!live) return { manifest: labelled(manifest, cluster), change: 'create' };
  if (live.metadata.deletionTimestamp !== undefined) throw beingDeleted(manifest);
  const isOurs = live.metadata.labels?.[managedBy] === manager;
  const own = isOurs ? labelled(manifest, cluster) : manifest;
  const then = await api.apply<Live>(pathOf(own), own, { manager, dryRun: true });
  return {
    manifest: own,
    change: isDeepStrictEqual(withoutServerFields(live), withoutServerFields(then)) ? 'already so' : 'change',
  };
}

/** Returns the referenced namespaces that exist or are about to be created. */
async function namespacesIn(api: Kubernetes, wanted: Manifest[]): Promise<Set<string>> {
  const own = wanted.flatMap(({ kind, metadata }) => (kind === 'Namespace' ? [metadata.name] : []));
  const named = new Set(wanted.flatMap(({ metadata }) => metadata.namespace ?? []));
  const there = await Promise.all(
    [...named].map(async (name) => {
      const found = await orUndefined(api.get(`/api/v1/namespaces/${encodeURIComponent(name)}`));
      return found === undefined ? [] : [name];
    }),
  );
  return new Set([...own, ...there.flat()]);
}

function labelled(manifest: Manifest, cluster: string): Manifest {
  const labels = { ...manifest.metadata.labels, [managedBy]: manager, [instance]: cluster };
  return { ...manifest, metadata: { ...manifest.metadata, labels } };
}

/** Strips server-managed metadata. */
function withoutServerFields({ metadata, ...rest }: Live): unknown {
  const { name, namespace, labels = {}, annotations = {} } = metadata;
  return { ...rest, metadata: { name, namespace, labels, annotations } };
}

function pathOf({ kind, metadata: { name, namespace } }: Manifest): string {
  const place = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${groupOf(kind)}${place}/${plurals[kind]}/${encodeURIComponent(name)}`;
}

function groupOf(kind: string): string {
  const version = versionOf(kind);
  return version === 'v1' ? '/api/v1' : `/apis/${version}`;
}

function versionOf(kind: string): string {
  return kind === 'Namespace' || kind === 'ServiceAccount' ? 'v1' : 'rbac.authorization.k8s.io/v1';
}
