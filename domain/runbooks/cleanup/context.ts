import type { RemediatorActivities } from '../../../activities/platform/remediators.ts';
import type { KubeletActivities } from '../../../activities/runbooks/kubelet-auth-recovery/activities.ts';
import type { RetainedEtcdData, RunOnNode } from '../../cluster/observation.ts';
import type { Override } from '../../overrides/override.ts';
import type { OverrideEnd } from '../../overrides/state.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { CleanupParameters, CleanupPlan } from './parameters.ts';

export type CleanupStep = Step<CleanupPlanInput, CleanupContext>;

export interface CleanupPlanInput {
  cluster: string;
  because: string;
  /** Undefined if the plan changes nothing on a node. */
  onNode?: { node: string; runs: RunOnNode[]; etcd: RetainedEtcdData[] };
  /** What is not cleaned up and why, one sentence per item. */
  stays: string[];
  pins: CleanupParameters;
}

/** The operations available to Cleanup steps. */
export interface CleanupContext extends StepContext<CleanupPlan, KubeletActivities & RemediatorActivities> {
  /** Reverts exactly this override. If the setting was modified externally, reports that instead of throwing. */
  restoreLease(override: Override): Promise<OverrideEnd>;
  /** Checks that every master is still healthy, immediately before health checks are resumed. */
  verifySafeToResume(): Promise<void>;
  /** Checks that no leftovers remain, other than those the user skipped. */
  verifyClean(): Promise<ActivityResult>;
}
