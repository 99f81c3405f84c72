import type { Condition } from '../../cluster/api/objects.ts';

export type { Condition };

/** An etcd member as etcd lists it. An empty name, or no client URL, means that it has never started. */
export interface Member {
  /** Decimal: a 64-bit number does not fit a JavaScript number. */
  id: string;
  name: string;
  peerUrls: readonly string[];
  clientUrls: readonly string[];
  learner: boolean;
}

/** Result of a linearizable read from a voter, or of a serializable one from a learner. */
export interface MemberHealth {
  member: Member;
  healthy: boolean;
  /** "1.2ms", for the dump in the 4.16 operator's message. */
  took?: string;
  error?: string;
}

/** A master, as described by its Node object. */
export interface Master {
  name: string;
  /** InternalIP. */
  address: string;
  ready: boolean;
  /** Last transition time of the Ready condition, in ISO 8601. */
  since: string;
  reason: string;
  message: string;
}

export interface Machine {
  name: string;
  /** InternalIPs from its status. */
  addresses: readonly string[];
  deleting: boolean;
  /** Has the preDrain hook `EtcdQuorumOperator` of `clusteroperator/etcd`. */
  hooked: boolean;
}

/** An entry of `status.nodeStatuses`. Zero means "none", as in the real API. */
export interface NodeStatus {
  nodeName: string;
  currentRevision: number;
  targetRevision: number;
  lastFailedRevision: number;
  lastFailedReason: string;
  lastFailedCount: number;
}

/** A condition without its transition time. */
export type ReportedCondition = Omit<Condition, 'lastTransitionTime'>;

export function verdict(
  type: string,
  status: Condition['status'],
  reason: string,
  message: string,
): ReportedCondition {
  return { type, status, reason, message };
}

/** An etcd static pod, as described by its mirror pod. */
export interface Operand {
  node: string;
  revision: number;
  podIp: string;
  /** Running, with every container ready. */
  ready: boolean;
  /** The `etcd` container is running but not ready: it is waiting to be added, or is catching up. */
  etcdRunsNotReady: boolean;
  /** Messages for failing containers, excluding init containers, worded as in the operator's condition. */
  failures: readonly string[];
  /** Messages for containers that are running but not ready yet. */
  starting: readonly string[];
}

export function hasStarted(member: Member): boolean {
  return member.clientUrls.length > 0;
}

/** The host of the first peer URL identifies a member to the operator. */
export function addressOfMember({ peerUrls: [first = ''] }: Member): string {
  return URL.canParse(first) ? new URL(first).hostname : '';
}

/** The member ID in the format of `etcdctl member list` and the ConfigMap `etcd-endpoints`. */
export function hexId({ id }: Member): string {
  return BigInt(id).toString(16);
}
