import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../domain/cluster/etcd/sighting.ts';
import type { Unknown } from '../../domain/cluster/reading.ts';
import type { EtcdRecoveryActivities } from '../../domain/runbooks/etcd-recovery/activities.ts';
import type { Touches } from '../../domain/runbooks/etcd-recovery/before-change.ts';
import type { EtcdDecision } from '../../domain/runbooks/etcd-recovery/decide.ts';
import type { EtcdPlan, GoalParameters } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';

/**
 * The activities that EtcdRecovery adds to the common ones. They query each member on its own master, using the scripts
 * in `node-scripts/`.
 */
export interface EtcdObserveActivities {
  /**
   * Reads the state of etcd, its operator and the masters. Unreadable values are `unknown`, not errors.
   * `before`: the result of the previous observation, because a fault counts only if it is seen twice.
   * `silent`: endpoints that were just found unreachable and are skipped.
   */
  observeEtcd(input: {
    cluster: string;
    before?: Sighting;
    silent?: UnreachableEndpoints;
    /** Wait less for an API server that holds requests, and for the members on `silent` masters. */
    forDiagnosis?: boolean;
  }): Promise<EtcdObservation>;
  /**
   * Waits until `goal` is met; for `recovered`, until it has held for `soakMs`. After `timeoutMs`, throws
   * `NotYetHealthy` with the unmet conditions, or `MachineNotFollowing` if the only obstacle is a Machine whose status
   * still has an old address.
   */
  awaitEtcd(input: AwaitEtcdInput): Promise<{ proofs: string[] }>;
  /** The latest revision, and whether the operator's quorum guard blocks the next one. */
  readEtcdGate(input: { cluster: string }): Promise<QuorumGuardStatus>;
}

/** Why the API was unreachable on every route, and why each of these masters was unreachable. */
export interface UnreachableEndpoints {
  api?: Unknown;
  masters: Record<string, Unknown>;
}

export interface AwaitEtcdInput {
  cluster: string;
  pins: GoalParameters;
  /**
   * `revision`: a revision newer than `after` exists, with valid certificates if the plan renews them.
   * `rolled-out`: the target's pod has the latest revision and the correct addresses.
   * `voter`: every surviving member reaches a voting member at the target's addresses.
   * `recovered`: all success criteria of EtcdRecovery are met.
   */
  goal: 'revision' | 'rolled-out' | 'voter' | 'recovered';
  /** For `revision`: the latest revision before the override was set. */
  after?: number;
  soakMs: number;
  timeoutMs: number;
}

export interface QuorumGuardStatus {
  latestAvailableRevision: number;
  /** `unknown`: the operator's status is unreadable or inconclusive. No override is set in that case. */
  gate: 'open' | 'shut' | 'unknown';
  /** The operator's own message. */
  because: string;
}

export interface EtcdDecideActivities {
  /** Called immediately before the approved change. `because` is set if the change must not be made now. */
  objectToMemberChange(input: {
    observation: EtcdObservation;
    plan: EtcdPlan;
    decision: Pick<EtcdDecision, 'policy' | 'owner'>;
    /** Defaults to `member`. */
    touches?: Touches;
  }): Promise<{ because?: string }>;
}

export type EtcdActivities = EtcdObserveActivities & EtcdDecideActivities & EtcdRecoveryActivities;
