import type { FaultKind } from '../../cluster/etcd/assessment/fault.ts';
import type { OperatorKind } from '../../cluster/etcd/operator-kind.ts';
import type { QuarantinePins } from '../../cluster/etcd/quarantine.ts';
import type { RemediatorPin } from '../../cluster/platform-view.ts';
import type { Plan, RunPins } from '../../run/plan.ts';
import type { CertificateCure, Strategy } from './strategy.ts';

export type EtcdPlan = Plan<'EtcdRecovery', EtcdPins>;

/**
 * The facts to which the steps of EtcdRecovery are pinned. Members are pinned by id and not by name: the healthy new member has
 * the same name as the one that was to be removed.
 */
export interface EtcdPins extends RunPins, QuarantinePins {
  /** Hexadecimal, like every id here. */
  clusterId: string;
  cause: FaultKind;
  strategy: Strategy;
  operator: OperatorKind;
  target: {
    node: string;
    nodeUid: string;
    /** InternalIPs of the Node, where the healthy member will be. */
    addresses: string[];
    /** Absent: it is not listed any more, so there is nothing to remove. */
    member?: { id: string; peerUrls: string[] };
    /** With `in-place`: what its peer URL becomes. */
    newPeerUrl?: string;
  };
  /** The member through which the snapshot is taken and the membership is changed. Never the target. */
  executor: MemberPin;
  /** All who must agree, including the executor. */
  survivors: MemberPin[];
  certificates: CertificateCure;
  /**
   * Whether `spec.unsupportedConfigOverrides` was set before. Its contents are not ours: the lease puts them back as they were.
   */
  overrides: 'absent' | 'empty' | 'other keys';
  /** Those that are paused meanwhile, except what somebody else has paused. */
  remediators: RemediatorPin[];
  /** The public key to which the copy of the snapshot is encrypted. */
  recipient: string;
}

/** As much of them as tells whether a goal is reached. */
export interface GoalPins extends Pick<EtcdPins, 'clusterId' | 'strategy' | 'survivors' | 'overrides'> {
  target: Omit<EtcdPins['target'], 'nodeUid'>;
  certificates: Pick<CertificateCure, 'cure'>;
}

export interface MemberPin {
  node: string;
  memberId: string;
  peerUrls: string[];
}
