import type { KubeletActivities } from '../../../activities/runbooks/kubelet-auth-recovery/activities.ts';
import type { KubeletRestartActivities } from '../../../activities/runbooks/kubelet-restart/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Plan, RunParameters } from '../../run/plan.ts';
import type { PriorFaults } from '../../run/prior-faults.ts';
import type { OnSingleNode } from '../../run/single-node.ts';
import type { Step } from '../../run/step.ts';
import type { Stall } from './stall.ts';

/** The input to planning. It stays the same as long as the fault does. */
export interface KubeletRestartPlanInput {
  cluster: string;
  node: string;
  because: string;
  pins: KubeletRestartParameters;
}

export interface KubeletRestartParameters extends RunParameters, PriorFaults, OnSingleNode {
  isMaster: boolean;
  stall: Stall;
}

export type KubeletRestartPlan = Plan<'KubeletRestart', KubeletRestartParameters>;

/** Includes one KubeletAuthRecovery activity, which records the run's outcome on the node. */
export type KubeletRestartContext = StepContext<
  KubeletRestartPlan,
  KubeletRestartActivities & Pick<KubeletActivities, 'concludeRun'>
> & {
  /** The hang that the last observation found on the plan's node, if any. */
  hang: string | undefined;
};

export type KubeletRestartStep = Step<KubeletRestartPlanInput, KubeletRestartContext>;
