import type { EtcdActivities } from '../../../activities/runbooks/etcd-recovery/activities.ts';
import type { MemberStateName } from '../../cluster/etcd/assessment/member-state.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Plan } from '../../run/plan.ts';
import type { RollbackResult, Step } from '../../run/step.ts';
import type { Touches } from './before-change.ts';
import type { PlanInput } from './plan/build-parameters.ts';
import type { EtcdParameters, EtcdPlan, MemberParameters, SnapshotTaken } from './plan/parameters.ts';

export type EtcdStep = Step<EtcdPlanInput, EtcdContext>;

export interface EtcdPlanInput extends PlanInput {
  pins: EtcdParameters;
}

/** What the two snapshot steps need. */
export interface SnapshotContext<
  P extends Plan = Plan<string, MemberParameters>,
  Activities = EtcdActivities,
> extends StepContext<P, Activities> {
  /** This run's snapshot, once taken. */
  memory: { snapshot?: SnapshotTaken };
  /** Returns the error to throw when the plan must not continue. Completed steps are rolled back. */
  withdraw(reason: 'SnapshotNotVerified', because: string, fact: string): Error;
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

export function deletionHint(node: string, paths: string): string {
  return `When no longer needed, run on ${node}: sudo rm -rf -- ${paths}`;
}
