import { checkClusterAccess } from '../activities/access/check-cluster-access.ts';
import { type AccessOptions, createAccessActivities } from '../activities/access/index.ts';
import { createPolicyActivities } from '../activities/cluster/control-plane/read-policy.ts';
import { loadClientNode } from '../activities/connections/api/kubeconfig.ts';
import { clusterOf } from '../activities/connections/cluster.ts';
import type { Activities } from '../activities/contract.ts';
import { createApproveActivities } from '../activities/engine/approve/index.ts';
import { createDecideActivities } from '../activities/engine/decide/index.ts';
import { adoptRunLock, lockForRun } from '../activities/engine/lock/run-lock.ts';
import { createNotifyActivities } from '../activities/engine/notify/notify.ts';
import { createReportActivities } from '../activities/engine/reports/keep-report.ts';
import { runHistoryActivities } from '../activities/engine/temporal/activities.ts';
import { createClusterActivities, transportTo } from '../activities/index.ts';
import { createScriptedActivities } from '../activities/scripted/activities.ts';
import { withProposable } from '../activities/scripted/catalog.ts';
import {
  checkSimulated,
  createSimulatedActivities,
  simulatedTransport,
} from '../activities/simulator/index.ts';
import { type Inventory, realClusters } from './config/inventory.ts';
import { saveMaster } from './config/save-master.ts';
import { approvalPageOf, approvalPagesOf } from './config/site.ts';
import { beforeChanges, type ChangeGuard } from './interceptors/before-changes.ts';
import { loadRunbooks } from './load-runbooks.ts';

/** Creates all activities for the clusters in this worker's inventory. */
export function createActivities(inventory: Inventory, guard = lockMasters(inventory)): Activities {
  const lookup = lookupIn(inventory.clusters);
  // Load the Kubernetes client now. It takes over a second, which would delay the heartbeats of an activity.
  if (Object.values(realClusters(inventory)).some(({ session }) => !session)) loadClientNode();
  const routed = createRoutedActivities(inventory);
  const catalog = loadRunbooks(inventory.runbooks);
  const onClusters = {
    ...routed,
    observeControlPlane: withProposable(routed.observeControlPlane, catalog),
    ...createScriptedActivities({
      catalog,
      observe: routed.observeControlPlane,
      usesPods: (name) => lookup(name)?.nodeAccess === 'pod',
      transportOf(name) {
        const cluster = clusterOf(lookup, name);
        return cluster.simulated === undefined ? transportTo(cluster) : simulatedTransport;
      },
    }),
  };
  return {
    ...beforeChanges(onClusters, guard),
    // Simulated clusters use real policy and approvals.
    ...createPolicyActivities(lookup),
    ...createApproveActivities({ inventory: lookup, pageOrigins: () => approvalPagesOf(inventory) }),
    ...createNotifyActivities({
      notifiers: inventory.notify ?? {},
      webUi: () => inventory.temporal?.webUi ?? process.env['CPR_WEB_UI'],
      approvalPage: () => approvalPageOf(inventory),
    }),
    ...createAccessActivities({
      inventory: lookup,
      notifiers: inventory.notify ?? {},
      reports: inventory.reports,
      catalog,
      checkClusterAccess: createConnectivityCheck(inventory),
    }),
    ...createDecideActivities(),
    ...createReportActivities(inventory.reports),
    ...runHistoryActivities,
  };
}

function lockMasters(inventory: Inventory): ChangeGuard {
  const lookup = lookupIn(realClusters(inventory));
  return {
    async beforeChange(name) {
      const cluster = lookup(name);
      if (cluster) await lockForRun({ cluster, transport: transportTo(cluster) });
    },
    onRead(name) {
      const cluster = lookup(name);
      if (cluster) adoptRunLock(cluster, transportTo);
    },
  };
}

/** Routes each call to the real or the simulated activity, depending on the cluster's inventory entry. */
function createRoutedActivities(inventory: Inventory) {
  const fileOf = (name: string) => lookupIn(inventory.clusters)(name)?.simulated;
  const real = createClusterActivities(lookupIn(realClusters(inventory)), transportTo, (change) =>
    saveMaster(inventory.file, change),
  );
  const simulated = createSimulatedActivities((name) => fileOf(name) ?? '');
  const names = Object.keys(simulated) as (keyof typeof simulated)[];
  const either = names.map((name) => {
    const call = (input: { cluster: string }) =>
      (fileOf(input.cluster) === undefined ? real : simulated)[name](input as never);
    return [name, call] as const;
  });
  // The real and simulated activities have the same signatures.
  return { ...real, ...(Object.fromEntries(either) as unknown as typeof simulated) };
}

function createConnectivityCheck(inventory: Inventory): AccessOptions['checkClusterAccess'] {
  const reachable = lookupIn(realClusters(inventory));
  return (name, signal) => {
    const { simulated } = inventory.clusters[name] ?? {};
    if (simulated !== undefined) return checkSimulated(simulated);
    const cluster = clusterOf(reachable, name);
    return checkClusterAccess({ cluster, transport: transportTo(cluster), signal });
  };
}

function lookupIn<T>(clusters: Record<string, T>): (name: string) => T | undefined {
  return (name) => (Object.hasOwn(clusters, name) ? clusters[name] : undefined);
}
