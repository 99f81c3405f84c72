import type { Reading } from '../cluster/reading.ts';

/** How full etcd is, and with what. */
export interface SpaceMeasured {
  /** In the inventory's order. */
  members: { node: string; space: Reading<MemberSpace> }[];
  /** What the objects of each kind take, the largest first, as one member has them. No value leaves the node. */
  kinds: Reading<KindSize[]>;
  /** How many more objects there was no time for. Absent: none. */
  unweighed?: number;
}

export interface MemberSpace {
  /** Of the database: its file, and what of it is in use. */
  fileBytes: number;
  inUseBytes: number;
  quotaBytes: number;
  /** On the disk with its data. */
  freeBytes: number;
  /** Under /var/lib, where snapshots are kept. Absent: that is the same file system. */
  snapshotFreeBytes?: number;
  /** Somebody defragments it just now: etcd's operator may. */
  isDefragmenting: boolean;
}

export interface KindSize {
  /** As in etcd's keys: `configmaps`, `operator.openshift.io/etcds`. */
  kind: string;
  count: number;
  bytes: number;
}
