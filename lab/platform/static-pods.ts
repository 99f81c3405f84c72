import { isDeepStrictEqual } from 'node:util';
import { type Api, listOf } from '../cluster/api/client.ts';
import { type MirrorPod, mirrorPods } from '../cluster/api/health.ts';
import type { NodeObject } from '../cluster/api/objects.ts';
import { clusterOperatorConditions } from '../operator/rules/cluster-operator.ts';
import { guardCondition, nodesCondition, withConditions } from '../operator/rules/conditions.ts';
import { type Condition, type Master, type ReportedCondition } from '../operator/rules/types.ts';
import { masterOf, MASTERS } from '../operator/view.ts';
import { advanceRollout, installerConditions, installRevision, type Revisions } from './installer.ts';
import type { Loop, LoopContext } from './loops.ts';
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
 * reads: revisions, nodes that are not Ready, and missing operands.
 * Only a new `forceRedeploymentReason` makes a revision.
 */
export function staticPodOperatorsFollower(): Loop {
  return {
    name: 'static-pod-operators',
    everyMs: 5000,
    async step(context) {
      const {
        lab: { api },
        now,
      } = context;
      const [nodes, pods] = await Promise.all([listOf<NodeObject>(api, MASTERS), mirrorPods(api)]);
      const masters = nodes.map(masterOf);
      for (const [kind, name] of Object.entries(OPERATORS)) {
        const operands = pods.filter(({ namespace }) => namespace === `openshift-${name}`);
        const path = `${collection(kind)}/cluster`;
        const revisions = await followRevisions(context, path, name, masters);
        const own = await report(
          api,
          path,
          [...operatorConditions(masters, operands), ...installerConditions(revisions)],
          now,
        );
        const summary = clusterOperatorConditions(own, now, INERTIA_MS);
        await report(api, `${CLUSTER_OPERATORS}/${name}`, summary, now);
      }
    },
  };
}

interface OperatorResource {
  spec?: { forceRedeploymentReason?: string };
  status?: Partial<Revisions> & { latestAvailableRevisionReason?: string };
}

/**
 * Like library-go's node, revision and installer controllers. A new master of the lab brings its pods, so it starts at
 * the first revision. The status records which reason the latest revision has, so a restart makes no new one.
 */
async function followRevisions(
  { lab, now }: LoopContext,
  path: string,
  operand: string,
  masters: readonly Master[],
): Promise<Revisions> {
  const { spec, status = {} } = await lab.api.get<OperatorResource>(path);
  const { latestAvailableRevision: latest = 1, latestAvailableRevisionReason: recorded = '' } = status;
  const before = status.nodeStatuses ?? [];
  const reason = spec?.forceRedeploymentReason ?? '';
  const revisions = {
    latestAvailableRevision: reason === recorded ? latest : latest + 1,
    nodeStatuses: masters.map(
      ({ name }) =>
        before.find(({ nodeName }) => nodeName === name) ?? { nodeName: name, currentRevision: 1 },
    ),
  };
  revisions.nodeStatuses = await advanceRollout(
    revisions,
    // An installer pod needs a working kubelet.
    async (node, revision) =>
      masters.some(({ name, ready }) => ready && name === node.nodeName)
        ? await installRevision(lab, operand, node, revision)
        : { state: 'starting' },
    now,
  );
  if (reason !== recorded || !isDeepStrictEqual(before, revisions.nodeStatuses))
    await lab.api.send('PATCH', `${path}/status`, {
      status: { ...revisions, latestAvailableRevisionReason: reason },
    });
  return revisions;
}

/** Conditions of an operator's own resource, from its masters and the mirror pods of its operand. */
export function operatorConditions(
  masters: readonly Master[],
  operands: readonly MirrorPod[],
): ReportedCondition[] {
  // Ignore missing operands on nodes that are not Ready: an anonymous kubelet shows only in the node condition.
  const ready = masters.filter((master) => master.ready);
  const active = operands.filter((operand) => operand.ready).length;
  return [
    nodesCondition(masters),
    guardCondition(ready, operands),
    {
      type: 'StaticPodsAvailable',
      status: active > 0 ? 'True' : 'False',
      message: `${active} nodes are active`,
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
