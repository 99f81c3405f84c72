import type { Check } from '../../domain/check.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { checkApi } from './api.ts';
import { type AccessCheckOptions, checkMaster } from './masters.ts';
import { checkSnapshotStorage } from './snapshot-storage.ts';
import { checkWorkerKeys } from './workers.ts';

/** Checks that this host can reach the cluster and has the permissions that recoveries need. */
export async function checkClusterAccess(
  access: ClusterAccess,
  options: AccessCheckOptions = {},
): Promise<Check[]> {
  const [masters, workers, api] = await Promise.all([
    Promise.all(Object.keys(access.cluster.masters).map((node) => checkMaster(access, node, options))),
    checkWorkerKeys(access),
    checkApi(access),
  ]);
  const sizes = masters.flatMap(({ etcdBytes }) => etcdBytes ?? []);
  return [
    ...masters.map(({ check }) => check),
    ...workers,
    ...api,
    await checkSnapshotStorage(access.cluster, sizes),
  ];
}
