import { isLeaseTarget } from '../../domain/lease/lease.ts';
import { type ClusterAccess, reachCluster } from '../cluster-access.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { requireWatched } from '../temporal/run-over.ts';
import { restoreLease, setLease } from './change-lease.ts';
import type { LeaseActivities } from './contract.ts';
import { readLease } from './read-lease.ts';

export function createLeaseActivities(access: ClusterAccess): LeaseActivities {
  /** The target comes from a workflow history or user input, so an unknown value must never become a path. */
  function on<T>(cluster: string, target: unknown, work: (reach: Reach) => Promise<T>): Promise<T> {
    if (!isLeaseTarget(target))
      throw failure('PreconditionFailed', `unknown override target ${String(target)}`);
    return reachCluster(access, { cluster }, work);
  }
  return {
    setLease: ({ cluster, lease }) =>
      on(cluster, lease.target, (reach) => setLease(reach, lease, (one) => requireWatched(cluster, one))),
    restoreLease: ({ cluster, lease }) => on(cluster, lease.target, (reach) => restoreLease(reach, lease)),
    readLease: ({ cluster, target }) => on(cluster, target, (reach) => readLease(reach, target)),
  };
}
