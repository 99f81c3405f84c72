import type { Plan } from './plan.ts';

export interface NodeRef {
  cluster: string;
  node: string;
}

/** A node and the run that changes it. `runId` names a directory on the node, so it must be safe in a path. */
export interface RunRef extends NodeRef {
  runId: string;
  /**
   * The approved SHA-256 of each node script (`plan.pins.scripts`). Activities run exactly these versions, including
   * older ones that the worker has kept. If one is unavailable, the activity throws `PreconditionFailed` and changes
   * nothing.
   */
  scripts: Record<string, string>;
}

export interface ActivityResult {
  /** False if the change was already in place. */
  changed: boolean;
  sentence: string;
  /** For verification steps: the verified postconditions for the report, one sentence each. */
  proofs?: string[];
  /** For verification steps: what users should know or do after the recovery. */
  next?: string;
  /** For verification steps: the repair has worked, but this other fault keeps the cluster from being healthy. */
  remainingFault?: string;
  /** For steps that discard data: what was lost, for the report, one line each. */
  lost?: string[];
}

/** A run's outcome, as recorded on the node. Releases have stored these values; `labelOf` has the text for users. */
export type Conclusion = 'healed' | 'left owing' | 'put back' | 'cleaned up';

/** Includes the approved script hashes, so that a worker upgraded since then cannot run different scripts. */
export function runRefOf(plan: Plan): Required<RunRef> {
  return { cluster: plan.cluster, node: plan.target, runId: plan.pins.runId, scripts: plan.pins.scripts };
}

/** `kept`: the step's change must stay in place, and the sentence explains why. */
export interface RollbackResult extends ActivityResult {
  kept?: true;
}

export function verifiedResult(proofs: string[]): ActivityResult {
  return { changed: false, sentence: `Verified: ${proofs.join('; ')}` };
}
