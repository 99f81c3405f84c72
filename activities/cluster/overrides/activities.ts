import {
  isOverrideTarget,
  type Override,
  type OverrideTargetName,
} from '../../../domain/overrides/override.ts';
import { type ClusterRegistry, withCluster } from '../../common/cluster-registry.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { requireWatched } from '../../engine/temporal/run-over.ts';
import { readLease, restoreLease, setLease } from './override.ts';

export interface OverrideRef {
  cluster: string;
  lease: Override;
}

export function createOverrideActivities(registry: ClusterRegistry) {
  /** The target comes from a workflow history or user input, so an unknown value must never become a path. */
  function on<T>(cluster: string, target: unknown, work: (access: ClusterAccess) => Promise<T>): Promise<T> {
    if (!isOverrideTarget(target))
      throw failure('PreconditionFailed', `unknown override target ${String(target)}`);
    return withCluster(registry, { cluster }, work);
  }
  return {
    setLease: ({ cluster, lease }: OverrideRef) =>
      on(cluster, lease.target, (access) => setLease(access, lease, (one) => requireWatched(cluster, one))),
    restoreLease: ({ cluster, lease }: OverrideRef) =>
      on(cluster, lease.target, (access) => restoreLease(access, lease)),
    readLease: ({ cluster, target }: { cluster: string; target: OverrideTargetName }) =>
      on(cluster, target, (access) => readLease(access, target)),
  };
}
