import type { ActResult } from '../run/acts.ts';
import type { Stage, Takes } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { QuorumActInput, QuorumActs } from './acts.ts';
import type { QuorumPins, QuorumPlan } from './plan/pins.ts';

export type QuorumStep = Step<QuorumCase, QuorumStage>;

export interface QuorumCase {
  cluster: string;
  pins: QuorumPins;
}

/** The operations available to an EtcdQuorumRestore step. */
export interface QuorumStage extends Stage<QuorumPlan, QuorumActs> {
  /** `changes`: the lost changes, once listed. `askedForRevision`: a run requests a revision only once. */
  memory: { changes?: string[]; askedForRevision?: true; proofs?: string[] };
  /** Starts the workflow that fences unreachable masters when they return. */
  postGuard(): Promise<ActResult>;
  /** Makes the operator create a revision, disabling its quorum guard only until then. */
  bringRevision(): Promise<void>;
}

export function approved({ plan: { cluster, pins } }: QuorumStage): QuorumActInput {
  return { cluster, pins };
}

/** Timeouts for an activity that may take `minutes`, plus 30 minutes in case no worker is available. */
export function upTo(minutes: number): Takes {
  return { startToCloseTimeout: `${minutes}m`, scheduleToCloseTimeout: `${minutes + 30}m` };
}

/** Adds retries, for an activity that may hit a restarting member or its own earlier attempt still copying data. */
export function patiently(minutes: number): Takes {
  return { ...upTo(minutes), retry: { initialInterval: '1s', maximumInterval: '1m', maximumAttempts: 15 } };
}
