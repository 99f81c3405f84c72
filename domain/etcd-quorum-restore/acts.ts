import type { ActResult } from '../run/acts.ts';
import type { QuorumPins } from './plan/pins.ts';

export interface QuorumActInput {
  cluster: string;
  pins: QuorumPins;
}

type Waiting = QuorumActInput & { soakMs: number; timeoutMs: number };

/** One round of adding masters. */
export interface Admission {
  /** Those that are no voters yet. */
  waiting: string[];
  /** Of the master whose turn it was: it has `joined`, has `no-manifest`, is `not-added` by the operator, or is a `learner`. */
  turn?: { node: string; state: 'joined' | 'no-manifest' | 'not-added' | 'learner' };
  /** The operator has not renewed its leader lease since the restore. */
  operatorInactive?: true;
}

/** What EtcdQuorumRestore does. Each act looks first, so that repeating it is safe. */
export interface QuorumActs {
  /** Takes and verifies the snapshot, and restores it beside the old data. Stops nothing. */
  prepareRestore(input: QuorumActInput): Promise<ActResult>;
  /** Lists what audit logs and kubelets tell of the gap. A master that tells nothing is named, and no error. */
  noteLoss(input: QuorumActInput): Promise<ActResult & { changes: string[] }>;
  /** Looks at all masters again, then stops etcd and moves its data into quarantine, on one after another. */
  fenceMasters(input: QuorumActInput): Promise<ActResult>;
  /** Puts all of that back. Throws, before any old member is back, if this run has started etcd. */
  unfenceMasters(input: QuorumActInput & { nodes: string[] }): Promise<ActResult>;
  /** Looks at all masters again, then starts the restored member, or the old ones. */
  startQuorum(input: QuorumActInput): Promise<ActResult>;
  /** Waits for a leader, has the kubelets start what has failed meanwhile, and waits for the API. */
  bringApiBack(input: QuorumActInput & { timeoutMs: number }): Promise<ActResult>;
  /** Lets one of `nodes` join, the one that has begun if there is one, and waits up to a minute for it. */
  admitNext(input: QuorumActInput & { nodes: string[] }): Promise<Admission>;
  /** Throws `NotYetHealthy` unless all of `proveServing` has held for `soakMs`. */
  proveQuorumServes(input: Waiting): Promise<{ proofs: string[] }>;
  /** The same with the proof of EtcdRecovery. */
  proveEtcdWhole(input: Waiting): Promise<{ proofs: string[] }>;
  /** Throws `NotYetHealthy` unless the operators settle. `notReady`: workers, which are left to other runbooks. */
  provePlatformRestored(input: Waiting): Promise<{ proofs: string[]; notReady: string[] }>;
  /**
   * Waits, for `forMs` at most, until the restored cluster was started and one of `nodes` answers. `over`: why there is nothing to
   * guard any more.
   */
  awaitOldMembers(
    input: QuorumActInput & { nodes: string[]; forMs: number },
  ): Promise<{ back: string[]; over?: string }>;
  /** Fences a master that has come back, unless it has joined the restored cluster. */
  fenceOldMember(input: QuorumActInput & { node: string }): Promise<ActResult>;
}
