import type { QuorumActivities } from '../../../activities/runbooks/etcd-quorum-restore/activities.ts';
import type { ActivityResult } from '../../run/activities.ts';
import { type StepContext, type StepTimeouts, upTo } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { QuorumActivityInput, QuorumPlan } from './plan/parameters.ts';

export type QuorumStep = Step<QuorumActivityInput, QuorumContext>;

/** The operations available to an EtcdQuorumRestore step. */
export interface QuorumContext extends StepContext<QuorumPlan, QuorumActivities> {
  /** `changes`: the lost changes, once listed. `askedForRevision`: a run requests a revision only once. */
  memory: { changes?: string[]; askedForRevision?: true; proofs?: string[] };
  /** Starts the workflow that fences unreachable masters when they return. */
  startOldMemberGuard(): Promise<ActivityResult>;
  /** Makes the operator create a revision, disabling its quorum guard only until then. */
  bringRevision(): Promise<void>;
}

export function approvedInput({ plan: { cluster, pins } }: QuorumContext): QuorumActivityInput {
  return { cluster, pins };
}

/** Adds retries, for an activity that may hit a restarting member or its own earlier attempt still copying data. */
export function withRetries(minutes: number): StepTimeouts {
  return { ...upTo(minutes), retry: { initialInterval: '1s', maximumInterval: '1m', maximumAttempts: 15 } };
}
