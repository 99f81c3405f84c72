import type { FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import type { OperatorKind } from '../../../cluster/etcd/operator/kind.ts';
import type { QuarantineParameters } from '../../../cluster/etcd/quarantine.ts';
import type { PlannedRemediator } from '../../../cluster/platform-view.ts';
import type { Plan, RunParameters } from '../../../run/plan.ts';
import type { CertificateRenewal, Strategy } from './strategy.ts';

export type EtcdPlan = Plan<'EtcdRecovery', EtcdParameters>;

/**
 * The facts that the steps of EtcdRecovery are bound to. Members are identified by ID, because the healthy replacement
 * has the same name as the member to remove.
 */
export interface EtcdParameters extends RunParameters, QuarantineParameters {
  /** Hexadecimal, like every ID here. */
  clusterId: string;
  cause: FaultKind;
  strategy: Strategy;
  /** Absent if the platform has none. */
  operator?: OperatorKind;
  target: {
    node: string;
    nodeUid: string;
    /** InternalIPs of the Node, where the healthy member will be. */
    addresses: string[];
    /** Absent if the member is no longer listed, so there is nothing to remove. */
    member?: { id: string; peerUrls: string[] };
    /** Set for `in-place`, and if the run adds the new member itself. */
    newPeerUrl?: string;
  };
  /** The member through which the snapshot is taken and the membership is changed. Never the target. */
  executor: MemberRef;
  /** The members that must agree, including the executor. */
  survivors: MemberRef[];
  /** The other masters without a member, each of which needs a run of its own. */
  deferred?: string[];
  certificates: CertificateRenewal;
  /** The previous state of `spec.unsupportedConfigOverrides`. Reverting the override restores its contents. */
  overrides: 'absent' | 'empty' | 'other keys';
  /** The remediators to pause, excluding any paused outside cpr. */
  remediators: PlannedRemediator[];
  /** The public key that encrypts the snapshot copy. */
  recipient: string;
}

/** The subset for taking a snapshot and removing a member, which MasterReplacement does too. */
export interface MemberParameters
  extends RunParameters, Pick<EtcdParameters, 'clusterId' | 'executor' | 'survivors' | 'recipient'> {
  target: Pick<EtcdParameters['target'], 'node' | 'member' | 'newPeerUrl'>;
}

/** The subset of the parameters needed to check whether a goal is reached. */
export interface GoalParameters extends Pick<
  EtcdParameters,
  'clusterId' | 'strategy' | 'survivors' | 'deferred' | 'overrides'
> {
  target: Omit<EtcdParameters['target'], 'nodeUid'>;
  certificates: Pick<CertificateRenewal, 'cure'>;
}

export interface MemberRef {
  node: string;
  memberId: string;
  peerUrls: string[];
}

export function survivorsIn({ survivors }: MemberParameters, separator: string): string {
  return survivors.map(({ node }) => node).join(separator);
}

/** Every activity receives the approved plan parameters and derives nothing itself. */
export interface EtcdActivityInput<Params = EtcdParameters> {
  cluster: string;
  pins: Params;
}

export interface SnapshotTaken {
  /** The path on the executor. */
  path: string;
  sha256: string;
  bytes: number;
  /** The revision in the snapshot: at least the cluster's when the snapshot was started. */
  revision: number;
}
