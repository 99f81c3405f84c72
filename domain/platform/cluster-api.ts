/** This is stored in the inventory, so that it is also known while the API is down. */
export interface Managed {
  managedBy?: 'cluster-api';
}

/**
 * Detects Cluster API from the masters' annotations. OpenShift is excluded, because its Machines are in the cluster
 * itself, where a run can pause their health checks.
 */
export function managerOf(masters: { metadata?: { annotations?: Record<string, string> } }[]): Managed {
  const keys = masters.flatMap(({ metadata }) => Object.keys(metadata?.annotations ?? {}));
  const has = (prefix: string) => keys.some((key) => key.startsWith(prefix));
  return has('cluster.x-k8s.io/') && !has('machineconfiguration.openshift.io/')
    ? { managedBy: 'cluster-api' }
    : {};
}

/** cpr has no access to the management cluster, so approvers confirm this. */
export const pauseConfirmation =
  'Cluster API may delete a master or an etcd member during the run. By approving, you confirm that the Cluster is paused (`spec.paused: true` in the management cluster). Resume it afterwards.';
