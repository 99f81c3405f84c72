import assert from 'node:assert/strict';
import { nodePodNamespace } from '../../../activities/connections/pod/node-pod.ts';
import type { Lab } from '../../../lab/lab.ts';
import { etcdResource, until } from './etcd/operator.ts';

/** The state that a recovery must not change, in comparable form. */
export interface PreservedState {
  /** `spec.unsupportedConfigOverrides` as serialized by the API, or `undefined` if the field is absent. */
  overrides: string | undefined;
  /** MachineHealthChecks and NodeHealthChecks: their specs and annotations. */
  remediators: string[];
  /** The names of pods, secrets and config maps, except those that the operator creates and deletes. */
  objects: string[];
  manifests: string[];
}

const REMEDIATORS = [
  '/apis/machine.openshift.io/v1beta1/machinehealthchecks',
  '/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks',
];
const OBJECTS = ['pods', 'secrets', 'configmaps', 'serviceaccounts'];
/** Per-revision copies and pods. */
const TRANSIENT =
  /-\d+$|^(pods|configmaps) openshift-etcd\/(installer|revision-pruner|revision-status|etcd-guard)-|^pods openshift-etcd-operator\/etcd-operator-/;

export async function preservedState(lab: Lab): Promise<PreservedState> {
  const overrides = (await etcdResource(lab)).spec?.unsupportedConfigOverrides;
  const remediators = await Promise.all(REMEDIATORS.map((path) => remediatorsAt(lab, path)));
  const objects = await Promise.all(OBJECTS.map((plural) => objectsOf(lab, plural)));
  const manifests = await Promise.all(
    lab.masters.map(async (node) => {
      const { stdout } = await lab.sh(node, ['ls', '-A', '/etc/kubernetes/manifests']);
      return `${node}: ${stdout.trim().split('\n').join(' ')}`;
    }),
  );
  return {
    overrides: overrides === undefined ? undefined : JSON.stringify(overrides),
    remediators: remediators.flat(),
    objects: objects.flat().toSorted(),
    manifests,
  };
}

interface Item {
  metadata: { name: string; namespace?: string; annotations?: object };
  spec?: object;
}

async function remediatorsAt({ api }: Lab, path: string): Promise<string[]> {
  const { items } = await api.get<{ items: Item[] }>(path);
  return items.map(
    ({ metadata: { name, annotations = {} }, spec }) =>
      `${name} ${JSON.stringify(annotations)} ${JSON.stringify(spec)}`,
  );
}

async function objectsOf({ api }: Lab, plural: string): Promise<string[]> {
  const { items } = await api.get<{ items: Item[] }>(`/api/v1/${plural}`);
  return items
    .map(({ metadata: { name, namespace } }) => `${plural} ${namespace}/${name}`)
    .filter((line) => !TRANSIENT.test(line));
}

/**
 * The directories that a recovery intentionally keeps on the masters, such as `master-2: /var/lib/etcd/quarantine-…`.
 */
export async function retainedPaths(lab: Lab): Promise<string[]> {
  const lists = await Promise.all(
    lab.masters.map(async (node) => {
      const script =
        'ls -d /var/lib/etcd-quarantine-* /var/lib/etcd/quarantine-* /var/lib/etcd-recovery/* 2>/dev/null || true';
      const { stdout } = await lab.sh(node, ['sh', '-c', script]);
      return stdout
        .split('\n')
        .filter(Boolean)
        .map((path) => `${node}: ${path}`);
    }),
  );
  return lists.flat();
}

/** Deletes the retained directories, as the report instructs. */
export async function removeRetained(lab: Lab): Promise<void> {
  for (const line of await retainedPaths(lab)) {
    const [node = '', path = ''] = line.split(': ');
    await lab.sh(node, ['rm', '-rf', path]);
  }
}

/** Asserts that nothing changed except for the retained directories, and that the report lists each of them. */
export async function assertNothingLeft(lab: Lab, before: PreservedState, report: string): Promise<void> {
  await untilNoNodePods(lab);
  assert.deepEqual(await preservedState(lab), before);
  for (const line of await retainedPaths(lab)) {
    const [node = '', path = ''] = line.split(': ');
    const isListed = report.split('\n').some((one) => one.includes(`${path} on ${node}`));
    assert.ok(isListed, `the report lists ${path} on ${node}`);
  }
}

/** The pod transport keeps its pods for ten seconds after the last script, for reuse. */
async function untilNoNodePods({ api }: Lab): Promise<void> {
  await until('the pod transport has removed its pods', 1, async () => {
    const { items } = await api.get<{ items: Item[] }>(`/api/v1/namespaces/${nodePodNamespace}/pods`);
    return items.length === 0 || items.map(({ metadata }) => metadata.name).join(', ');
  });
}
