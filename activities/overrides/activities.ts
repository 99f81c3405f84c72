import { isOverrideTarget } from '../../domain/overrides/override.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { requireWatched } from '../temporal/run-over.ts';
import { restoreLease, setLease } from './change-override.ts';
import type { OverrideActivities } from './contract.ts';
import { readLease } from './read-override.ts';

export function createOverrideActivities(registry: ClusterRegistry): OverrideActivities {
  /** The target comes from a workflow history or user input, so an unknown value must never become a path. */
  function on<T>(cluster: string, target: unknown, work: (access: ClusterAccess) => Promise<T>): Promise<T> {
    if (!isOverrideTarget(target))
      throw failure('PreconditionFailed', `unknown override target ${String(target)}`);
    return withCluster(registry, { cluster }, work);
  }
  return {
    setLease: ({ cluster, lease }) =>
      on(cluster, lease.target, (access) => setLease(access, lease, (one) => requireWatched(cluster, one))),
    restoreLease: ({ cluster, lease }) => on(cluster, lease.target, (access) => restoreLease(access, lease)),
    readLease: ({ cluster, target }) => on(cluster, target, (access) => readLease(access, target)),
  };
}
