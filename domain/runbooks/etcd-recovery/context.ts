import type { MemberStateName } from '../../cluster/etcd/assessment/member-state.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { RollbackResult, Step } from '../../run/step.ts';
import type { SnapshotContext } from '../../run/steps/snapshot.ts';
import type { Touches } from './before-change.ts';
import type { PlanInput } from './plan/build-parameters.ts';
import type { EtcdParameters, EtcdPlan } from './plan/parameters.ts';

export type EtcdStep = Step<EtcdPlanInput, EtcdContext>;

export interface EtcdPlanInput extends PlanInput {
  pins: EtcdParameters;
}

/** The operations available to an EtcdRecovery step. */
export interface EtcdContext extends SnapshotContext<EtcdPlan> {
  /** Rechecks the approved plan immediately before a change. `touches` defaults to the member. */
  recheck(touches?: Touches): Promise<void>;
  /** Waits until the goal is reached. `recovered` must also hold for the soak time. */
  waitForGoal(goal: 'rolled-out' | 'voter' | 'recovered', timeoutMs: number): Promise<ActivityResult>;
  targetState(): Promise<MemberStateName>;
  /** Makes the operator create a revision, disabling its quorum guard only until then. */
  bringRevision(): Promise<ActivityResult>;
  verifyQuorumGuardRestored(): Promise<RollbackResult>;
}
