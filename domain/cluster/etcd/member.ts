import type { Health } from '../health.ts';
import type { Reading } from '../reading.ts';

/** Each field is read separately because an unhealthy member may serve only some requests. */
export interface MemberView {
  /** The identity of the member that responds on this master. */
  self: Reading<{ clusterId: string; memberId: string }>;
  /** Linearizable: without quorum there is no list. */
  members: Reading<EtcdMember[]>;
  status: Reading<MemberStatus>;
  /** A linearizable read on this member. */
  read: Reading<Health>;
  /** Whether each member responds at its client URL, checked from this master. */
  reach: Reading<({ memberId: string } & Health)[]>;
  alarms: Reading<EtcdAlarm[]>;
  /** The member is alone in a cluster without the objects that the installation created. Only in the brief observation. */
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
