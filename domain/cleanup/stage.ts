import type { KeptOfEtcd, RunOnNode } from '../cluster/observation.ts';
import type { KubeletActs } from '../kubelet-auth-recovery/acts.ts';
import type { Lease } from '../lease/lease.ts';
import type { LeaseEnd } from '../lease/state.ts';
import type { ActResult } from '../run/acts.ts';
import type { RemediatorActs } from '../run/remediators/acts.ts';
import type { Stage } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { CleanupPins, CleanupPlan } from './pins.ts';

export type CleanupStep = Step<CleanupCase, CleanupStage>;

export interface CleanupCase {
  cluster: string;
  because: string;
  /** Undefined if the plan changes nothing on a node. */
  onNode?: { node: string; runs: RunOnNode[]; etcd: KeptOfEtcd[] };
  /** What is not cleaned up and why, one sentence per item. */
  stays: string[];
  pins: CleanupPins;
}

/** The operations available to Cleanup steps. */
export interface CleanupStage extends Stage<CleanupPlan, KubeletActs & RemediatorActs> {
  /** Reverts exactly this override. If the setting was modified externally, reports that instead of throwing. */
  restoreLease(lease: Lease): Promise<LeaseEnd>;
  /** Checks that every master is still healthy, immediately before health checks are resumed. */
  provePausesDue(): Promise<void>;
  /** Checks that no leftovers remain, other than those the user skipped. */
  proveClean(): Promise<ActResult>;
}
