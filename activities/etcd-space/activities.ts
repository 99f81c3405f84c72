import type { EtcdSpaceActivities, SpaceActivityInput } from '../../domain/runbooks/etcd-space/activities.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { DetailedObservations } from '../contract.ts';
import { takeSnapshot } from '../etcd/change/snapshot.ts';
import { compactEtcd, verifyObjectsFit } from './history.ts';
import { measureEtcdSpace, type ObjectSizeCache } from './measure.ts';
import { defragmentNext, disarmNoSpace } from './space.ts';
import { verifySpace } from './verify.ts';

export function createEtcdSpaceActivities(
  access: ClusterRegistry,
): Pick<DetailedObservations, 'measureEtcdSpace'> & EtcdSpaceActivities {
  const sizeCache: ObjectSizeCache = new Map();
  /** Runs only the approved scripts, on the masters in the plan. */
  function onMasters<T>(
    { cluster, pins }: SpaceActivityInput,
    work: (session: ClusterAccess, pins: EtcdSpaceParameters) => Promise<T>,
  ): Promise<T> {
    const nodes = [pins.executor, ...pins.members].map(({ node }) => node);
    return withCluster(access, { cluster, nodes, scripts: pins.scripts }, (session) => work(session, pins));
  }
  return {
    measureEtcdSpace: ({ cluster }) =>
      withCluster(access, { cluster }, (session) => measureEtcdSpace(session, sizeCache)),
    saveEtcdSnapshot: (input) =>
      onMasters(input, (session, pins) => takeSnapshot(session, { ...pins, survivors: pins.members })),
    compactEtcd: (input) => onMasters(input, compactEtcd),
    proveObjectsFit: (input) => onMasters(input, verifyObjectsFit),
    defragmentNext: (input) => onMasters(input, defragmentNext),
    disarmNoSpace: (input) => onMasters(input, disarmNoSpace),
    proveSpace: (input) => onMasters(input, (session) => verifySpace(session, input.pins, input)),
  };
}
