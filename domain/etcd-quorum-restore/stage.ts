import type { ActResult } from '../run/acts.ts';
import type { Stage, Takes } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { QuorumActInput, QuorumActs } from './acts.ts';
import type { QuorumPins, QuorumPlan } from './plan/pins.ts';

export type QuorumStep = Step<QuorumCase, QuorumStage>;

/** What a plan is made from. */
export interface QuorumCase {
  cluster: string;
  pins: QuorumPins;
}

/** All that a step of EtcdQuorumRestore may do. */
export interface QuorumStage extends Stage<QuorumPlan, QuorumActs> {
  /** `changes`: those of the gap, once they are noted. `askedForRevision`: a run does so once. */
  memory: { changes?: string[]; askedForRevision?: true; proofs?: string[] };
  /** Starts the workflow that meets the silent masters. */
  postGuard(): Promise<ActResult>;
  /** Has the operator make a revision, with its quorum guard lifted for no longer than that. */
  bringRevision(): Promise<void>;
}

export function approved({ plan: { cluster, pins } }: QuorumStage): QuorumActInput {
  return { cluster, pins };
}

/** For an act that may take so many minutes, with half an hour more for a worker that is away. */
export function upTo(minutes: number): Takes {
  return { startToCloseTimeout: `${minutes}m`, scheduleToCloseTimeout: `${minutes + 30}m` };
}

/** For an act that may meet a member that restarts, or its own earlier attempt that still copies a database. */
export function patiently(minutes: number): Takes {
  return { ...upTo(minutes), retry: { initialInterval: '1s', maximumInterval: '1m', maximumAttempts: 15 } };
}
