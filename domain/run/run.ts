import type { Evidence } from '../cluster/reading.ts';
import type { RestoreChoices } from '../etcd-quorum-restore/choices.ts';
import type { CastVote, Gate } from '../people/gate.ts';
import type { Proof, SignedFields } from '../people/signed-fields.ts';
import type { Plan } from './plan.ts';
import type { ApprovalMode } from './policy.ts';
import type { Verdict } from './verdict.ts';

/** What a person asked for. */
export interface RecoveryRequest {
  cluster: string;
  /** The node to recover; undefined: the only one that is affected. If several are, the run refuses. */
  node?: string;
  requester: string;
  /** Stop after the plan. */
  dryRun?: boolean;
  /** Allows a plan that lends cluster-admin to a kubelet, if nothing safer fits. */
  breakGlass?: boolean;
  /** What a person knows or has chosen, where etcd has lost its quorum. */
  restore?: RestoreChoices;
  /** Why, in the words of whoever asked. */
  reason?: string;
  /** `trigger`: another program asked for it, as `cpr serve` hears it. */
  origin: 'cli' | 'health-check' | 'trigger' | 'web-ui';
}

export type Phase =
  | 'observing'
  | 'deciding'
  | 'waiting-for-approval'
  | 'acting'
  | 'blocked'
  | 'verifying'
  | 'closed';

/** Everything that people may want to know about a run; the answer of the query `state`. */
export interface RunState {
  runbook: string;
  cluster: string;
  node?: string;
  requester: string;
  startedAt: string;
  phase: Phase;
  approvals: ApprovalMode;
  /** A signed statement about this run must name these, and the plan. */
  workflow: string;
  firstRun: string;
  /** For a signed abort or supersede. */
  nonce: string;
  plan?: Plan;
  digest?: string;
  gate?: Gate;
  steps: StepState[];
  /** It may have done more than `steps` says: it has shown another plan since, or it was reset and does not remember. */
  actedBefore?: true;
  blocked?: BlockedStep;
  /** What the run leaves on purpose, and how to remove it; a sentence each. */
  kept?: string[];
  /** What the run has given up, as far as that can be known; a line each. */
  lost?: string[];
  /** Plans that another one replaced, oldest first; at most one for each gate. */
  drifts?: Drift[];
  /** The brake is on: no act begins before it is released. */
  paused?: Brake;
  /**
   * Set directly before the act that cannot be taken back; until then an abort puts everything back. `abortMeans`: what an abort
   * still does afterwards; absent: it is refused.
   */
  pastPointOfNoReturn?: { stepId: string; at: string; abortMeans?: string };
  /** Votes and commands that did not count, newest last, at most 50. */
  refused: RefusedMessage[];
  refusedCount: number;
  timeline: TimelineEntry[];
  verdict?: Verdict;
  outcome?: Outcome;
}

export interface StepState {
  id: string;
  sentence: string;
  state: 'pending' | 'running' | 'done' | 'already-so' | 'blocked' | 'skipped' | 'undone';
  startedAt?: string;
  endedAt?: string;
  /** What the step found and did, in one sentence. */
  note?: string;
  /** The unmet conditions of a running step. The client adds them from the activity's heartbeat. */
  waitingFor?: string[];
}

/** A plan that people saw, and the one that took its place. */
export interface Drift {
  /** The id of the gate, whose votes do not count any more. */
  gate: string;
  at: string;
  why: string;
  /** Digests. */
  before: string;
  after: string;
  /** Line by line: `- ` only in the old plan, `+ ` only in the new one, `  ` in both. */
  lines: string[];
}

export interface Brake {
  by: string;
  reason: string;
  /** ISO 8601. */
  since: string;
  /** Undefined in mode `open`: the name is not proved. */
  proof?: Proof;
  /** The run waits because the brake could not be read or is not verified yet; `reason` says which. */
  assumed?: true;
}

/** A failed step, which waits for a person's decision. */
export interface BlockedStep {
  stepId: string;
  error: string;
  errorType: string;
  since: string;
  /** For a signed decision; new for each failure. */
  nonce: string;
  /** The possible decisions: after the point of no return `abort` may be missing, and `skip` where the plan does not allow it. */
  choices: ResolveAction[];
  /** What it means to go on without this step, as the plan says; only where skip is a choice. */
  skipMeans?: string;
  /** What to know before deciding. */
  advice: string;
}

export type ResolveAction = 'retry' | 'skip' | 'abort';

export interface ResolveStep extends Partial<SignedFields> {
  stepId: string;
  /** `since` of the failure that it is about: a second copy then cannot decide about the next failure. */
  since?: string;
  /** Of the blocked step; needed where a signature is. */
  nonce?: string;
  action: ResolveAction;
  by: string;
  reason: string;
}

/** Stops the run and puts things back; or, as `supersede`, ends a run that has not acted, to free the cluster's lock. */
export interface AbortRequest extends Partial<SignedFields> {
  /** Of the run; needed where a signature is. */
  nonce?: string;
  by: string;
  reason: string;
}

export interface RefusedMessage {
  at: string;
  what: string;
  why: string;
  by: string;
}

export interface TimelineEntry {
  at: string;
  text: string;
}

export type OutcomeStatus =
  | 'healed'
  /** It works, but on a credential that it was lent, or with a member less: `owed` says what is still to be done. */
  | 'owed'
  | 'refused'
  | 'rejected'
  | 'expired'
  | 'resolved'
  | 'aborted'
  | 'superseded'
  | 'dry-run';

/** How a run ended. */
export interface Outcome {
  status: OutcomeStatus;
  /** The name of the refusal; or `GateExpired`, `FaultGone`, or what a person did: `AbortedByHuman`. */
  reason?: string;
  sentence: string;
  evidence: Evidence[];
  handOver?: string;
  /** The runbook for another fault that the cluster still has. */
  nextRunbook?: string;
  owed?: Owed;
  votes: CastVote[];
  endedAt: string;
}

/** What is still to be done after a run, and who takes care of it. */
export interface Owed {
  what: string;
  /** `workflow follow-up/prod-eu-1/master-1`. */
  keptBy: string;
}

/** Whether an abort would be obeyed now, even if it no longer puts everything back. */
export function isAbortable({ pastPointOfNoReturn: past }: Pick<RunState, 'pastPointOfNoReturn'>): boolean {
  return past === undefined || past.abortMeans !== undefined;
}

/** Names a run on the nodes: safe in a path, and the same after a Reset, so that the run finds its backup again. */
export function nodeRunId(firstRun: string): string {
  return firstRun.replaceAll('-', '').slice(0, 12);
}

/** One recovery per cluster, whatever the runbook: the id is the lock. */
export function recoveryWorkflowId(cluster: string): string {
  return `recovery/${cluster}`;
}
