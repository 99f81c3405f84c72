import { isDeepStrictEqual } from 'node:util';
import { type Api, listOf } from '../cluster/api/client.ts';
import { type MirrorPod, mirrorPods } from '../cluster/api/health.ts';
import type { NodeObject } from '../cluster/api/objects.ts';
import { clusterOperatorConditions } from '../operator/rules/cluster-operator.ts';
import { guardCondition, nodesCondition, withConditions } from '../operator/rules/conditions.ts';
import { type Condition, type Master, type ReportedCondition, verdict } from '../operator/rules/types.ts';
import { masterOf, MASTERS } from '../operator/view.ts';
import type { Loop } from './loops.ts';
import { CLUSTER_OPERATORS } from './objects/cluster.ts';
import { collection } from './objects/object.ts';

/** The ClusterOperator of each kind. Its operand runs in the namespace `openshift-<name>`. */
const OPERATORS = {
  KubeAPIServer: 'kube-apiserver',
  KubeControllerManager: 'kube-controller-manager',
  KubeScheduler: 'kube-scheduler',
};

/** How long a condition must last before the ClusterOperator is Degraded: the default of OpenShift's library-go. */
const INERTIA_MS = 2 * 60_000;

/**
 * Stands in for the kube-apiserver, kube-controller-manager and kube-scheduler operators. Reports only what a recovery
 * reads: nodes that are not Ready, and missing operands. Installs nothing, so the revision never changes.
 */
export function staticPodOperatorsFollower(): Loop {
  return {
    name: 'static-pod-operators',
    everyMs: 5000,
    async step({ lab: { api }, now }) {
      const [nodes, pods] = await Promise.all([listOf<NodeObject>(api, MASTERS), mirrorPods(api)]);
      const masters = nodes.map(masterOf);
      for (const [kind, name] of Object.entries(OPERATORS)) {
        const operands = pods.filter(({ namespace }) => namespace === `openshift-${name}`);
        await followNodes(api, `${collection(kind)}/cluster`, masters);
        const own = await report(
          api,
          `${collection(kind)}/cluster`,
          operatorConditions(masters, operands),
          now,
        );
        const summary = clusterOperatorConditions(own, now, INERTIA_MS);
        await report(api, `${CLUSTER_OPERATORS}/${name}`, summary, now);
      }
    },
  };
}

/** Like library-go's node controller. A new master of the lab brings its pods, so it starts at the only revision. */
async function followNodes(api: Api, path: string, masters: readonly Master[]): Promise<void> {
  const { status } = await api.get<{ status?: { nodeStatuses?: { nodeName: string }[] } }>(path);
  const before = status?.nodeStatuses ?? [];
  const nodeStatuses = masters.map(
    ({ name }) => before.find(({ nodeName }) => nodeName === name) ?? { nodeName: name, currentRevision: 1 },
  );
  if (!isDeepStrictEqual(before, nodeStatuses))
    await api.send('PATCH', `${path}/status`, { status: { nodeStatuses } });
}

/** Conditions of an operator's own resource, from its masters and the mirror pods of its operand. */
export function operatorConditions(
  masters: readonly Master[],
  operands: readonly MirrorPod[],
): ReportedCondition[] {
  // Ignore missing operands on nodes that are not Ready: an anonymous kubelet shows only in the node condition.
  const ready = masters.filter((master) => master.ready);
  const active = operands.filter((operand) => operand.ready).length;
  const atRevision = `${masters.length} nodes are at revision 1`;
  return [
    nodesCondition(masters),
    guardCondition(ready, operands),
    verdict('NodeInstallerProgressing', 'False', 'AllNodesAtLatestRevision', atRevision),
    {
      type: 'StaticPodsAvailable',
      status: active > 0 ? 'True' : 'False',
      message: `${active} nodes are active; ${atRevision}`,
    },
    { type: 'UnsupportedConfigOverridesUpgradeable', status: 'True', reason: 'NoUnsupportedConfigOverrides' },
    ...CONSTANT_CONDITION_TYPES.map((type): ReportedCondition => ({
      type,
      status: 'False',
      reason: 'AsExpected',
    })),
  ];
}

/** These never change in the lab, but a recovery reads them. */
const CONSTANT_CONDITION_TYPES = [
  'InstallerPodPendingDegraded',
  'InstallerPodContainerWaitingDegraded',
  'InstallerPodNetworkingDegraded',
  'MissingStaticPodControllerDegraded',
  'NodeInstallerDegraded',
  'RevisionControllerDegraded',
  'StaticPodsDegraded',
];

/** Writes the conditions if any changed, and resolves to all conditions with their transition times. */
async function report(
  api: Api,
  path: string,
  reported: readonly ReportedCondition[],
  now: Date,
): Promise<readonly Condition[]> {
  const { status } = await api.get<{ status?: { conditions?: Condition[] } }>(path);
  const before = status?.conditions ?? [];
  const conditions = withConditions(before, reported, now);
  if (!isDeepStrictEqual(before, conditions))
    await api.send('PATCH', `${path}/status`, { status: { conditions } });
  return conditions;
}
