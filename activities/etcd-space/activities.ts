import type { ActivityResult } from '../../domain/run/activities.ts';
import type { SpaceActivityInput } from '../../domain/runbooks/etcd-space/parameters.ts';
import { takeSnapshot } from '../cluster/etcd/snapshot.ts';
import { bindTo, bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import type { SoakTimes } from '../common/wait-until-stable.ts';
import { measureEtcdSpace, type ObjectSizeCache } from './measure.ts';
import { compactEtcd, defragmentNext, disarmNoSpace, verifyObjectsFit } from './space.ts';
import { verifySpace } from './verify.ts';

export function createEtcdSpaceActivities(access: ClusterRegistry) {
  const sizeCache: ObjectSizeCache = new Map();
  const on = bindTo(access, ({ cluster, pins: { executor, members, scripts } }: SpaceActivityInput) => ({
    cluster,
    nodes: [executor, ...members].map(({ node }) => node),
    scripts,
  }));
  return {
    measureEtcdSpace: bindToCluster(access)((session) => measureEtcdSpace(session, sizeCache)),
    saveEtcdSnapshot: on<ActivityResult & { path: string; revision: number }>((session, { pins: params }) =>
      takeSnapshot(session, { ...params, survivors: params.members }),
    ),
    compactEtcd: on((session, { pins: params }) => compactEtcd(session, params)),
    proveObjectsFit: on((session, { pins: params }) => verifyObjectsFit(session, params)),
    defragmentNext: on((session, { pins: params }) => defragmentNext(session, params)),
    disarmNoSpace: on((session, { pins: params }) => disarmNoSpace(session, params)),
    proveSpace: on((session, input: SpaceActivityInput & SoakTimes) =>
      verifySpace(session, input.pins, input),
    ),
  };
}

export type EtcdSpaceActivities = ReturnType<typeof createEtcdSpaceActivities>;
