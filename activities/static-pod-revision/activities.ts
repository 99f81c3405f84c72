import { bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import { forceNewRevision, readRevisionPermissions } from './force-revision.ts';
import { verifyRollout } from './verify.ts';

export function createRevisionActivities(registry: ClusterRegistry) {
  const on = bindToCluster(registry);
  return {
    readRevisionPermissions: on(readRevisionPermissions),
    forceNewRevision: on(forceNewRevision),
    verifyRollout: on(verifyRollout),
  };
}

export type RevisionActivities = ReturnType<typeof createRevisionActivities>;
