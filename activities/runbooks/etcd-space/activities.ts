import type { ActivityResult } from '../../../domain/run/activities.ts';
import type {
  EtcdSpaceParameters,
  SpaceActivityInput,
} from '../../../domain/runbooks/etcd-space/parameters.ts';
import { type ClusterRegistry, withCluster } from '../../cluster-registry.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { takeSnapshot } from '../../etcd/snapshot.ts';
import { measureEtcdSpace, type ObjectSizeCache } from './measure.ts';
import { compactEtcd, defragmentNext, disarmNoSpace, verifyObjectsFit } from './space.ts';
import { verifySpace } from './verify.ts';

export function createEtcdSpaceActivities(access: ClusterRegistry) {
  const sizeCache: ObjectSizeCache = new Map();
  /** Runs only the approved scripts, on the masters in the plan. */
  function onMasters<T>(
    { cluster, pins }: SpaceActivityInput,
    work: (session: ClusterAccess, params: EtcdSpaceParameters) => Promise<T>,
  ): Promise<T> {
    const nodes = [pins.executor, ...pins.members].map(({ node }) => node);
    return withCluster(access, { cluster, nodes, scripts: pins.scripts }, (session) => work(session, pins));
  }
  return {
    measureEtcdSpace: ({ cluster }: { cluster: string }) =>
      withCluster(access, { cluster }, (session) => measureEtcdSpace(session, sizeCache)),
    saveEtcdSnapshot: (
      input: SpaceActivityInput,
    ): Promise<ActivityResult & { path: string; revision: number }> =>
      onMasters(input, (session, params) => takeSnapshot(session, { ...params, survivors: params.members })),
    compactEtcd: (input: SpaceActivityInput) => onMasters(input, compactEtcd),
    proveObjectsFit: (input: SpaceActivityInput) => onMasters(input, verifyObjectsFit),
    defragmentNext: (input: SpaceActivityInput) => onMasters(input, defragmentNext),
    disarmNoSpace: (input: SpaceActivityInput) => onMasters(input, disarmNoSpace),
    proveSpace: (input: SpaceActivityInput & { soakMs: number; timeoutMs: number }) =>
      onMasters(input, (session) => verifySpace(session, input.pins, input)),
  };
}

export type EtcdSpaceActivities = ReturnType<typeof createEtcdSpaceActivities>;
