import type { LeftLease } from '../lease/left.ts';
import type { Plan, RunPins } from '../run/plan.ts';
import type { LeftPause } from '../run/remediators/left.ts';

export type CleanupPlan = Plan<'Cleanup', CleanupPins>;

/** The plan parameters of Cleanup. `scripts` is empty if the plan changes nothing on a node. */
export interface CleanupPins extends RunPins {
  /** The temporary credential to replace, if any. */
  bootstrap?: LeftBootstrap;
  /** The overrides to revert, as observed. */
  leases: LeftLease[];
  /** The health checks to resume, if any. */
  pauses?: LeftPause[];
}

export interface LeftBootstrap {
  /** The run that installed the credential. */
  runId: string;
  /** That run was aborted: the previous file is restored instead of installing a long-lived one. */
  aborted: boolean;
  /** Server and CA for the long-lived file, taken from the node's own kubeconfig. */
  server: string;
  caSha256: string;
}
