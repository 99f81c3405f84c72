import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../domain/cluster/etcd/sighting.ts';
import type { Unknown } from '../../domain/cluster/reading.ts';
import type { EtcdActs } from '../../domain/etcd-recovery/acts.ts';
import type { Touches } from '../../domain/etcd-recovery/before-change.ts';
import type { EtcdDecision } from '../../domain/etcd-recovery/decide.ts';
import type { EtcdPlan, GoalPins } from '../../domain/etcd-recovery/plan/pins.ts';

/**
 * The activities of EtcdRecovery, in addition to those of all runbooks. They ask members on their own masters, by
 * scripts of `node-scripts/`.
 */
export interface EtcdObserveActivities {
  /**
   * Reads the state of etcd, its operator and the masters. What cannot be read is `unknown`, and no error. `before`:
   * the conclusion of the last look, since a fault counts only when it was seen twice. `silent`: what has just not answered, and is
   * not waited for again.
   */
  observeEtcd(input: { cluster: string; before?: Sighting; silent?: Silent }): Promise<EtcdObservation>;
  /**
   * Waits until `goal` holds; for `recovered`, until it has held for `soakMs`. After `timeoutMs` it throws
   * `NotYetHealthy` with what is missing, or `MachineNotFollowing` when the only obstacle is a Machine whose status
   * keeps an old address.
   */
  awaitEtcd(input: AwaitEtcdInput): Promise<{ proofs: string[] }>;
  /** The newest revision, and whether the operator's quorum guard holds back the next one. */
  readEtcdGate(input: { cluster: string }): Promise<EtcdGate>;
}

/** Why the API answered on no route, and why these masters could not be reached. */
export interface Silent {
  api?: Unknown;
  masters: Record<string, Unknown>;
}

export interface AwaitEtcdInput {
  cluster: string;
  pins: GoalPins;
  /**
   * `revision`: there is one newer than `after`, and valid certificates if the plan renews them. `rolled-out`: the
   * target's pod has the newest revision and the right addresses. `voter`: every survivor reaches a voter at the
   * target's addresses. `recovered`: everything that `proveEtcdRecovered` checks.
   */
  goal: 'revision' | 'rolled-out' | 'voter' | 'recovered';
  /** For `revision`: the newest one before the override was set. */
  after?: number;
  soakMs: number;
  timeoutMs: number;
}

export interface EtcdGate {
  latestAvailableRevision: number;
  /** `unknown`: the operator could not be read, or does not tell. Then no override is set. */
  gate: 'open' | 'shut' | 'unknown';
  /** The operator's own message. */
  because: string;
}

export interface EtcdDecideActivities {
  /** Asked directly before the approved change. `because`: why it must not be made now. Absent: it may. */
  objectToMemberChange(input: {
    observation: EtcdObservation;
    plan: EtcdPlan;
    decision: Pick<EtcdDecision, 'policy' | 'owner'>;
    /** Absent: `member`. */
    touches?: Touches;
  }): Promise<{ because?: string }>;
}

export type EtcdActivities = EtcdObserveActivities & EtcdDecideActivities & EtcdActs;
