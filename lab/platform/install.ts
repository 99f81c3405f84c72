import { stringify } from 'yaml';
import { hasOperators } from '../../lib/lab-variants.ts';
import { during, type Progress } from '../../lib/progress.ts';
import { type Api, create, listOf, unlessStatus } from '../cluster/api/client.ts';
import type { Lab } from '../handle.ts';
import { waitUntil } from '../host/wait.ts';
import { PROFILES } from '../operator/rules/profiles.ts';
import { definitions, kinds } from './crds/index.ts';
import { clusterConfig, clusterOperators, staticPodOperators } from './objects/cluster.ts';
import { etcdInstallation } from './objects/etcd-installation.ts';
import {
  bareMetalHosts,
  machineConfigPools,
  machineName,
  machines,
  remediators,
  renderedConfig,
} from './objects/machines.ts';
import { collection, type PlatformObject } from './objects/object.ts';

const NAMESPACES = [
  'openshift-config',
  'openshift-config-managed',
  'openshift-etcd-operator',
  'openshift-kube-apiserver-operator',
  'openshift-kube-controller-manager-operator',
  'openshift-kube-scheduler-operator',
  'openshift-machine-api',
];

const WITHIN_MS = 60_000;

/** Adds OpenShift's kinds and objects to the control plane, as after an installation. `none`: adds nothing. */
export async function installPlatform(
  lab: Lab,
  progress: Progress,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { platform } = lab;
  if (!hasOperators(platform)) return;
  const release = PROFILES[platform].version;
  const wait = { withinMs: WITHIN_MS, signal };
  const work = async () => {
    await define(lab, signal);
    await waitUntil('CRDs established', () => established(lab.api), wait);
    // An API server may initially return 404 for a new kind, so retry until the work succeeds.
    await waitUntil('platform objects', () => makeObjects(lab, release).then(() => true), wait);
  };
  await during(progress, `platform CRDs and objects, release ${release}`, work, { usually: '5 s' });
}

async function define(lab: Lab, signal: AbortSignal | undefined): Promise<void> {
  const namespaces = NAMESPACES.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const input = definitions() + namespaces.map((object) => `---\n${stringify(object)}`).join('');
  await lab.kubectl(['apply', '-f', '-'], { input, signal });
}

async function established(api: Api): Promise<true | string> {
  await Promise.all(kinds.map(({ kind }) => api.get(collection(kind))));
  return true;
}

async function makeObjects(lab: Lab, release: string): Promise<void> {
  const now = new Date();
  const { api, pki } = lab;
  const nodes = await listOf(api, '/api/v1/nodes');
  const uids = Object.fromEntries(nodes.map(({ metadata }) => [metadata.name, metadata.uid ?? '']));
  const objects = [
    ...clusterConfig(lab, release, now),
    ...clusterOperators(release, now),
    ...staticPodOperators(lab.masters),
    ...machines(lab, uids),
    ...bareMetalHosts(lab, now),
    ...remediators(),
    ...etcdInstallation(pki),
    ...machineConfigPools(lab.masters, now),
  ];
  await Promise.all([
    ...objects.map((object) => put(api, object)),
    ...lab.masters.map((node) => annotateNode(lab, node, 'master')),
  ]);
}

/** An existing object keeps its spec; its status is set as after an installation. */
async function put(api: Api, { path, body }: PlatformObject): Promise<void> {
  await create(api, path, body);
  if (body.status === undefined) return;
  const update = api.send('PATCH', `${path}/${body.metadata.name}/status`, { status: body.status });
  // A kind without a status subresource already stored the status on creation.
  await update.catch(unlessStatus(404));
}

/** The annotations of the Machine and machine-config controllers. */
export async function annotateNode(
  { api, settings }: Lab,
  node: string,
  pool: 'master' | 'worker',
): Promise<void> {
  const config = 'machineconfiguration.openshift.io';
  const annotations = {
    'machine.openshift.io/machine': `openshift-machine-api/${machineName(settings, node)}`,
    [`${config}/currentConfig`]: renderedConfig(pool),
    [`${config}/desiredConfig`]: renderedConfig(pool),
    [`${config}/state`]: 'Done',
  };
  await api.send('PATCH', `/api/v1/nodes/${node}`, { metadata: { annotations } });
}
