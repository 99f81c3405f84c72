import { activityInfo } from '@temporalio/activity';
import type { RevisionActivityInput } from '../../domain/runbooks/static-pod-revision/parameters.ts';
import { bindTo, type ClusterRegistry } from '../common/cluster-registry.ts';
import { forceNewRevision } from './force-revision.ts';
import { verifyRollout } from './verify.ts';

export function createRevisionActivities(registry: ClusterRegistry) {
  const on = bindTo(registry, ({ cluster, pins: { executor, scripts } }: RevisionActivityInput) => ({
    cluster,
    nodes: [executor],
    scripts,
  }));
  return {
    forceNewRevision: on((access, input: RevisionActivityInput) =>
      forceNewRevision(access, input, activityInfo().attempt),
    ),
    verifyRollout: on(verifyRollout),
  };
}

export type RevisionActivities = ReturnType<typeof createRevisionActivities>;
