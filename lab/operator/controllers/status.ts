import { isDeepStrictEqual } from 'node:util';
import { create } from '../../cluster/api/client.ts';
import { CLUSTER_OPERATORS, versionsOf } from '../../platform/objects/cluster.ts';
import type { Sync } from '../context.ts';
import { getIfAny } from '../objects.ts';
import { clusterOperatorConditions } from '../rules/cluster-operator.ts';
import {
  diskCondition,
  nodesCondition,
  overridesCondition,
  staticPodsCondition,
  withConditions,
} from '../rules/conditions.ts';
import { memberConditions } from '../rules/members.ts';
import type { Condition, ReportedCondition } from '../rules/types.ts';

/** Reports the conditions of several small controllers: nodes, static pods, overrides, disks and cached members. */
export const syncStatus: Sync = (view, { ownStatus, cache, delays, due }) => {
  ownStatus.report(
    diskCondition(delays().fsyncSeconds),
    nodesCondition(view.masters),
    staticPodsCondition(view.operands),
    overridesCondition(view.etcd.spec?.unsupportedConfigOverrides),
  );
  const members = cache.now();
  if (members === undefined) return;
  const conditions = memberConditions(members);
  const recovers = isDegraded(ownStatus.conditions()) && !isDegraded(conditions);
  const isDue = due('members-recovered', recovers ? 'yes' : undefined, RECOVERED_MS);
  if (isDue || !recovers) ownStatus.report(...conditions);
};

/** Together with the member cache, this clears EtcdMembersDegraded about 109 s after a removal, as measured. */
const RECOVERED_MS = 45_000;

function isDegraded(conditions: readonly ReportedCondition[]): boolean {
  return conditions.some(({ type, status }) => type === 'EtcdMembersDegraded' && status === 'True');
}

export interface ClusterOperator {
  status?: { conditions?: Condition[] };
}

/** Updates `ClusterOperator/etcd`, which is derived from the operator's conditions and lags behind them. */
export const syncClusterOperator: Sync = async (_view, { api, ownStatus, profile, delays }) => {
  const path = `${CLUSTER_OPERATORS}/etcd`;
  const current = await getIfAny<ClusterOperator>(api, path);
  if (!current) {
    const metadata = { name: 'etcd' };
    return create(api, CLUSTER_OPERATORS, {
      apiVersion: 'config.openshift.io/v1',
      kind: 'ClusterOperator',
      metadata,
      spec: {},
    });
  }
  const before = current.status?.conditions ?? [];
  const now = new Date();
  const inertiaMs = delays().degradedAfterSeconds * 1000;
  const summary = clusterOperatorConditions(ownStatus.conditions(), now, inertiaMs);
  const conditions = withConditions(before, summary, now);
  if (isDeepStrictEqual(before, conditions)) return;
  const versions = versionsOf('etcd', profile.version);
  await api.send('PATCH', `${path}/status`, { status: { conditions, versions, relatedObjects: RELATED } });
};

const RELATED = [
  { group: 'operator.openshift.io', resource: 'etcds', name: 'cluster' },
  ...['openshift-config', 'openshift-config-managed', 'openshift-etcd-operator', 'openshift-etcd'].map(
    (name) => ({
      group: '',
      resource: 'namespaces',
      name,
    }),
  ),
];
