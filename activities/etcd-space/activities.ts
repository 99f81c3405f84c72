import type { EtcdSpaceActs, SpaceActInput } from '../../domain/etcd-space/acts.ts';
import { type ClusterAccess, reachCluster } from '../cluster-access.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import type { CloserLooks } from '../contract.ts';
import { takeSnapshot } from '../etcd/act/snapshot.ts';
import { compactEtcd, proveObjectsFit } from './history.ts';
import { measureEtcdSpace, type WeighedBefore } from './measure.ts';
import { proveSpace } from './prove.ts';
import { defragmentNext, disarmNoSpace } from './space.ts';

export function createEtcdSpaceActivities(
  access: ClusterAccess,
): Pick<CloserLooks, 'measureEtcdSpace'> & EtcdSpaceActs {
  const weighed: WeighedBefore = new Map();
  /** Runs only the approved scripts, on the masters in the plan. */
  function onMasters<T>({ cluster, pins }: SpaceActInput, work: (reach: Reach) => Promise<T>): Promise<T> {
    const nodes = [pins.executor, ...pins.members].map(({ node }) => node);
    return reachCluster(access, { cluster, nodes, scripts: pins.scripts }, work);
  }
  return {
    measureEtcdSpace: ({ cluster }) =>
      reachCluster(access, { cluster }, (reach) => measureEtcdSpace(reach, weighed)),
    saveEtcdSnapshot: (input) =>
      onMasters(input, ({ lane, signal }) =>
        takeSnapshot(lane, { ...input.pins, survivors: input.pins.members }, signal),
      ),
    compactEtcd: (input) => onMasters(input, (reach) => compactEtcd(reach, input.pins)),
    proveObjectsFit: (input) => onMasters(input, (reach) => proveObjectsFit(reach, input.pins)),
    defragmentNext: (input) => onMasters(input, (reach) => defragmentNext(reach, input.pins)),
    disarmNoSpace: (input) => onMasters(input, (reach) => disarmNoSpace(reach, input.pins)),
    proveSpace: (input) => onMasters(input, (reach) => proveSpace(reach, input.pins, input)),
  };
}
