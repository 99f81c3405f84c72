import type { EtcdImage } from '../../cluster/etcd/observation.ts';
import type { Reading } from '../../cluster/reading.ts';

/** How full etcd is, and what uses the space. */
export interface SpaceMeasured {
  /** In inventory order. */
  members: { node: string; space: Reading<MemberSpace> }[];
  /** The size of each kind of object on one member, largest first. No values leave the node. */
  kinds: Reading<KindSize[]>;
  /** How many objects were not measured in time; absent if none. */
  unweighed?: number;
}

export interface MemberSpace {
  /** The size of the database file, and how much of it is in use. */
  fileBytes: number;
  inUseBytes: number;
  quotaBytes: number;
  /** The data directory; absent for /var/lib/etcd. */
  directory?: string;
  /** On the data disk. */
  freeBytes: number;
  /** Under /var/lib, where snapshots are stored; absent if that is the same file system. */
  snapshotFreeBytes?: number;
  /** A defragmentation is in progress, possibly started by the etcd operator. */
  isDefragmenting: boolean;
  image?: EtcdImage;
}

export interface KindSize {
  /** As in etcd's keys: `configmaps`, `operator.openshift.io/etcds`. */
  kind: string;
  count: number;
  bytes: number;
}
