import type { Health } from '../health.ts';
import type { Reading } from '../reading.ts';

/** Each field is read separately because an unhealthy member may serve only some requests. */
export interface MemberView {
  /** The identity of the member that responds on this master. */
  self: Reading<{ clusterId: string; memberId: string }>;
  /** The request is linearizable, so the list is unknown if there is no quorum. */
  members: Reading<EtcdMember[]>;
  status: Reading<MemberStatus>;
  /** A linearizable read on this member. */
  read: Reading<Health>;
  /** Whether each member responds at its client URL, checked from this master. */
  reach: Reading<({ memberId: string } & Health)[]>;
  alarms: Reading<EtcdAlarm[]>;
  /**
   * Set if the member is alone in its cluster and lacks the objects that the installation created. The detailed etcd
   * observation does not set this field.
   */
  isEmpty?: true;
}

/** IDs are hexadecimal without leading zeros, as in `etcdctl member list`. See `memberId`. */
export interface EtcdMember {
  id: string;
  /** Empty if the member never started. Names do not identify members: a replacement reuses the old name. */
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  learner: boolean;
}

export interface MemberStatus {
  version: string;
  /** Member ID; `0` if there is no leader. */
  leader: string;
  raftTerm: number;
  raftIndex: number;
  raftAppliedIndex: number;
  revision: number;
  dbSizeBytes: number;
  dbInUseBytes: number;
  /** Absent before etcd 3.6. */
  dbQuotaBytes?: number;
  learner: boolean;
  errors: string[];
}

export interface EtcdAlarm {
  memberId: string;
  type: 'NOSPACE' | 'CORRUPT' | 'OTHER';
}
