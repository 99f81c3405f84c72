import type { RemediatorActivities } from '../../../activities/platform/remediators.ts';
import type { KubeletActivities } from '../../../activities/runbooks/kubelet-auth-recovery/activities.ts';
import type { ActivityResult, Conclusion } from '../../run/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { KubeletPlanInput } from './plan/input.ts';
import type { KubeletPlan } from './plan/parameters.ts';

export type KubeletStep = Step<KubeletPlanInput, KubeletContext>;

/** The operations available to KubeletAuthRecovery steps. */
export interface KubeletContext extends StepContext<KubeletPlan, KubeletActivities & RemediatorActivities> {
  memory: KubeletMemory;
  /**
   * Rechecks the other masters before a kubelet is restarted or given cluster-admin (`lending`), because the approval
   * may be hours old. Blocks the step if they are unhealthy.
   */
  verifyOtherMasters(lending?: 'lending'): Promise<void>;
  /** Waits until the postconditions are met and have held for the soak time. */
  verify(what: 'recovered' | 'graduated' | 'serving'): Promise<ActivityResult>;
  verifyPlatform(): Promise<ActivityResult>;
  /** Records this run's outcome on the node. */
  conclude(how: Conclusion): Promise<unknown>;
  /** Starts the workflow that watches the node without holding the cluster lock. */
  openFollowUp(): Promise<ActivityResult & { workflowId: string }>;
}

/** State that steps pass to later steps. */
export interface KubeletMemory {
  /** Numbers the restarts, so that each happens only once even if its activity is retried. */
  attempt: number;
  /** UIDs of the CSRs that existed before the latest restart. */
  before: string[];
  /** When this run first restarted the kubelet, ISO 8601. Older evidence does not verify the recovery. */
  since?: string;
  /** The key generated on the node, and its CSR. */
  own: { publicKeySha256: string; uid: string };
}

export function newMemory(): KubeletMemory {
  return { attempt: 0, before: [], own: { publicKeySha256: '', uid: '' } };
}

/** Every plan with such a step has the parameter. Throws rather than guessing. */
export function requiredParameter<T>(value: T | undefined): T {
  if (value === undefined) throw new TypeError('the plan is missing a required parameter');
  return value;
}
