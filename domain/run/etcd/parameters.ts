import type { Json } from '../../cluster/etcd/operator/operator.ts';
import type { RunParameters } from '../plan.ts';

/**
 * - `replace`: remove the member and add a new one.
 * - `in-place`: keep the member's ID and data, and update its address.
 * - `rewrite`: keep the member's ID and data, and only rewrite its files.
 */
export type Strategy = 'replace' | 'in-place' | 'rewrite';

/** How to renew certificates that are not valid for the node. */
export interface CertificateRenewal {
  /**
   * - `none`: the certificates are valid.
   * - `operator`: the operator renews them as soon as the override is set.
   * - `drop-from-all-certs`: remove one key from `etcd-all-certs`, which makes the signer run even during a rollout.
   * - `delete-secrets`: delete the secrets so that the operator recreates them. Does not work during a rollout.
   */
  cure: 'none' | 'operator' | 'drop-from-all-certs' | 'delete-secrets';
  /** The secrets with an invalid certificate. */
  secrets: string[];
}

export interface MemberRef {
  node: string;
  memberId: string;
  peerUrls: string[];
}

export interface SnapshotTaken {
  /** The path on the executor. */
  path: string;
  sha256: string;
  bytes: number;
  /** The revision in the snapshot: at least the cluster's when the snapshot was started. */
  revision: number;
}

export function survivorsIn({ survivors }: MemberParameters, separator: string): string {
  return survivors.map(({ node }) => node).join(separator);
}

interface TargetMember {
  node: string;
  /** Absent if the member is no longer listed, so there is nothing to remove. */
  member?: { id: string; peerUrls: string[] };
  /** Set for `in-place`, and if the run adds the new member itself. */
  newPeerUrl?: string;
}

/**
 * What a run needs to take a snapshot and to remove a member. Members are identified by ID, because the healthy
 * replacement has the same name as the member to remove.
 */
export interface MemberParameters extends RunParameters {
  /** Hexadecimal, like every ID here. */
  clusterId: string;
  target: TargetMember;
  /** The member through which the snapshot is taken and the membership is changed. Never the target. */
  executor: MemberRef;
  /** The members that must agree, including the executor. */
  survivors: MemberRef[];
  /** The public key that encrypts the snapshot copy. */
  recipient: string;
}

/** What a run needs to check whether the new member has reached a goal. */
export interface GoalParameters extends Pick<MemberParameters, 'clusterId' | 'survivors'> {
  strategy: Strategy;
  target: TargetMember & {
    /** InternalIPs of the Node, where the healthy member will be. */
    addresses: string[];
  };
  /** The other masters without a member, each of which needs a run of its own. */
  deferred?: string[];
  certificates: Pick<CertificateRenewal, 'cure'>;
  /** The previous state of `spec.unsupportedConfigOverrides`. Reverting the override restores its contents. */
  overrides: 'absent' | 'empty' | 'other keys';
}

/** Empty differs from absent: anything but null counts as set, and blocks upgrades with "setting: []". */
export function overridesForm(overrides: Json | undefined): GoalParameters['overrides'] {
  if (overrides === undefined || overrides === null) return 'absent';
  return typeof overrides === 'object' && Object.keys(overrides).length === 0 ? 'empty' : 'other keys';
}
