import type { ActivityResult } from '../../run/activities.ts';
import type { QuorumParameters } from './plan/parameters.ts';

export interface QuorumActivityInput {
  cluster: string;
  pins: QuorumParameters;
}

type VerifyInput = QuorumActivityInput & { soakMs: number; timeoutMs: number };

/** The result of one round of adding masters. */
export interface Admission {
  /** Masters that are not voters yet. */
  waiting: string[];
  /** The master handled in this round. `not-added`: the operator has not added its learner. */
  turn?: { node: string; state: 'joined' | 'no-manifest' | 'not-added' | 'learner' };
  /** The operator has not renewed its leader lease since the restore. */
  operatorInactive?: true;
}

/** The activities of EtcdQuorumRestore. Each checks the current state first, so it is safe to retry. */
export interface QuorumActivities {
  /** Takes and verifies the snapshot, and restores it next to the old data. Stops nothing. */
  prepareRestore(input: QuorumActivityInput): Promise<ActivityResult>;
  /** Lists the changes that will be lost, from audit logs and kubelets. Names masters without a list; does not fail. */
  noteLoss(input: QuorumActivityInput): Promise<ActivityResult & { changes: string[] }>;
  /** Rechecks all masters, then stops etcd and quarantines its data, one master at a time. */
  fenceMasters(input: QuorumActivityInput): Promise<ActivityResult>;
  /** Rolls back the fencing. If this run has started etcd, throws before restoring any old member. */
  unfenceMasters(input: QuorumActivityInput & { nodes: string[] }): Promise<ActivityResult>;
  /** Rechecks all masters, then starts the restored member or the old members. */
  startQuorum(input: QuorumActivityInput): Promise<ActivityResult>;
  /** Waits for a leader, makes the kubelets restart failed containers, and waits for the API. */
  bringApiBack(input: QuorumActivityInput & { timeoutMs: number }): Promise<ActivityResult>;
  /** Lets one of `nodes` join, preferring one that is already joining, and waits up to a minute for it. */
  admitNext(input: QuorumActivityInput & { nodes: string[] }): Promise<Admission>;
  /** Throws `NotYetHealthy` unless every `verifyServingState` postcondition holds for `soakMs`. */
  proveQuorumServes(input: VerifyInput): Promise<{ proofs: string[] }>;
  /** The same, with the postconditions of EtcdRecovery. */
  proveEtcdWhole(input: VerifyInput): Promise<{ proofs: string[] }>;
  /** Throws `NotYetHealthy` unless the operators settle. `notReady`: worker nodes, left to other runbooks. */
  provePlatformRestored(input: VerifyInput): Promise<{ proofs: string[]; notReady: string[] }>;
  /**
   * Waits up to `forMs` until the restored cluster has started and one of `nodes` responds. `over`: why there is
   * nothing left to fence.
   */
  awaitOldMembers(
    input: QuorumActivityInput & { nodes: string[]; forMs: number },
  ): Promise<{ back: string[]; over?: string }>;
  /** Fences a master that has returned, unless it has joined the restored cluster. */
  fenceOldMember(input: QuorumActivityInput & { node: string }): Promise<ActivityResult>;
}
