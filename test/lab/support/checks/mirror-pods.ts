import assert from 'node:assert/strict';
import type { Lab } from '../../../../lab/lab.ts';
import { poll } from '../../../../lib/wait.ts';
import { root, unless } from './node-output.ts';

export interface StaticPods {
  /** The node's mirror pods: `openshift-etcd/etcd-master-1` → manifest hash. */
  hashes: Record<string, string>;
  manifests: string;
}

export async function captureStaticPods(lab: Lab, node: string): Promise<StaticPods> {
  const mirrors = await mirrorsOf(lab, node);
  assert.equal(Object.keys(mirrors).length, 4, `${node} has four mirror pods before the fault`);
  return {
    hashes: Object.fromEntries(Object.entries(mirrors).map(([pod, { hash }]) => [pod, hash])),
    manifests: await manifestHashes(lab, node),
  };
}

export async function mirrorFaults(
  lab: Lab,
  node: string,
  before: StaticPods,
  restartedAt: number,
): Promise<string[]> {
  const mirrors = await mirrorsOf(lab, node);
  const wasInterrupted = !(await stayedReady(lab, node, restartedAt));
  const sandboxes = await sandboxHashes(lab, node);
  const manifests = await manifestHashes(lab, node);
  const each = Object.entries(before.hashes).map(([pod, hash]) => {
    const mirror = mirrors[pod];
    if (!mirror) return `mirror pod ${pod} is missing`;
    if (mirror.hash !== hash) return `mirror pod ${pod} is stale: hash ${mirror.hash}, not ${hash}`;
    if (wasInterrupted && mirror.statusAt < restartedAt)
      return `mirror pod ${pod} is stale: its status is older than the restart`;
    if (sandboxes[pod] !== hash) return `the container runtime runs ${pod} with hash ${sandboxes[pod]}`;
    return undefined;
  });
  return [
    ...each.filter((fault) => fault !== undefined),
    ...unless(manifests === before.manifests, 'manifests were changed'),
    ...(await readinessFaults(lab, node)),
  ];
}

/** A restarted kubelet reports running containers as not ready for a few seconds, until it has probed them again. */
function readinessFaults(lab: Lab, node: string): Promise<string[]> {
  const check = async () =>
    Object.entries(await mirrorsOf(lab, node))
      .filter(([, { ready }]) => !ready)
      .map(([pod]) => `mirror pod ${pod} is not ready`);
  return poll(check, { until: (faults) => faults.length === 0, everyMs: 500, timeoutMs: 20_000 });
}

/**
 * If the Node never became NotReady, its pod statuses were not reset, so the kubelet does not rewrite them. Also
 * requires a Lease renewal after the restart, because an unresponsive Node stays Ready for 40 s.
 */
async function stayedReady(lab: Lab, node: string, restartedAt: number): Promise<boolean> {
  const { status } = JSON.parse(await lab.kubectl(['get', 'node', node, '-o', 'json'])) as {
    status: { conditions: { type: string; status: string; lastTransitionTime: string }[] };
  };
  const ready = status.conditions.find(({ type }) => type === 'Ready');
  const renewed = await lab.kubectl(
    `get lease ${node} -n kube-node-lease -o jsonpath={.spec.renewTime}`.split(' '),
  );
  return (
    ready?.status === 'True' &&
    Date.parse(ready.lastTransitionTime) / 1000 < restartedAt &&
    Date.parse(renewed) / 1000 >= restartedAt
  );
}

interface PodObject {
  metadata: {
    name: string;
    namespace: string;
    creationTimestamp: string;
    annotations?: Record<string, string>;
    managedFields?: { manager?: string; subresource?: string; time?: string }[];
  };
  spec: { nodeName?: string };
  status: { conditions?: { type: string; status: string }[] };
}

interface Mirror {
  hash: string;
  createdAt: number;
  ready: boolean;
  /** When the kubelet last wrote the pod's status, in Unix seconds. */
  statusAt: number;
}

async function mirrorsOf(lab: Lab, node: string): Promise<Record<string, Mirror>> {
  const text = await lab.kubectl(['get', 'pods', '-A', '-o', 'json', '--show-managed-fields']);
  const { items } = JSON.parse(text) as { items: PodObject[] };
  const mirrors = items.flatMap(({ metadata, spec, status }) => {
    const hash = metadata.annotations?.['kubernetes.io/config.mirror'];
    if (spec.nodeName !== node || hash === undefined) return [];
    const writes = (metadata.managedFields ?? []).filter(({ subresource }) => subresource === 'status');
    const mirror: Mirror = {
      hash,
      createdAt: Date.parse(metadata.creationTimestamp) / 1000,
      ready: (status.conditions ?? []).some(
        (condition) => condition.type === 'Ready' && condition.status === 'True',
      ),
      statusAt: Math.max(0, ...writes.map(({ time }) => Date.parse(time ?? '') / 1000)),
    };
    return [[`${metadata.namespace}/${metadata.name}`, mirror] as const];
  });
  return Object.fromEntries(mirrors);
}

/** When the node's last mirror pod was recreated, in Unix seconds. */
export async function lastMirrorPodAt(lab: Lab, node: string): Promise<number> {
  const mirrors = Object.values(await mirrorsOf(lab, node));
  return Math.max(...mirrors.map(({ createdAt }) => createdAt));
}

async function sandboxHashes(lab: Lab, node: string): Promise<Record<string, string>> {
  const text = await root(lab, node, 'crictl --timeout=60s pods -o json');
  const { items } = JSON.parse(text) as {
    items: {
      state: string;
      metadata: { name: string; namespace: string };
      annotations: Record<string, string>;
    }[];
  };
  const running = items.filter(({ state }) => state === 'SANDBOX_READY');
  return Object.fromEntries(
    running.map(({ metadata, annotations }) => [
      `${metadata.namespace}/${metadata.name}`,
      annotations['kubernetes.io/config.hash'] ?? 'none',
    ]),
  );
}

function manifestHashes(lab: Lab, node: string): Promise<string> {
  return root(lab, node, 'sha256sum /etc/kubernetes/manifests/*');
}
