import type { RetainedEtcdData, RunOnNode } from '../../cluster/observation.ts';
import type { LeftoverOverride } from '../../overrides/leftovers.ts';
import type { Plan, RunParameters } from '../../run/plan.ts';
import type { LeftoverPause } from '../../run/remediators.ts';

export type CleanupPlan = Plan<'Cleanup', CleanupParameters>;

/** The plan parameters of Cleanup. `scripts` is empty if the plan changes nothing on a node. */
export interface CleanupParameters extends RunParameters {
  /** The temporary credential to replace, if any. */
  bootstrap?: LeftoverBootstrap;
  /** The overrides to revert, as observed. */
  leases: LeftoverOverride[];
  /** The health checks to resume, if any. */
  pauses?: LeftoverPause[];
}

export interface LeftoverBootstrap {
  /** The run that installed the credential. */
  runId: string;
  /** That run was aborted: the previous file is restored instead of installing a long-lived one. */
  aborted: boolean;
  /** Server and CA for the long-lived file, taken from the node's own kubeconfig. */
  server: string;
  caSha256: string;
}

export interface CleanupPlanInput {
  cluster: string;
  because: string;
  /** Undefined if the plan changes nothing on a node. */
  onNode?: { node: string; runs: RunOnNode[]; etcd: RetainedEtcdData[] };
  /** What is not cleaned up and why, one sentence per item. */
  stays: string[];
  pins: CleanupParameters;
}
