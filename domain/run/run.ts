import type { ApprovalRequest, RecordedResponse } from '../approvals/approval.ts';
import type { AuthoredMessage, VerifiedSigner } from '../approvals/signed-fields.ts';
import type { Evidence } from '../cluster/reading.ts';
import type { DiagnosisResult } from '../diagnosis/result.ts';
import type { DifferenceChoices } from './choices/difference.ts';
import type { ReplaceChoices } from './choices/replace.ts';
import type { RestoreChoices, StagedSnapshot } from './choices/restore.ts';
import type { Plan } from './plan.ts';
import type { ApprovalMode } from './policy/policy.ts';
import type { ParameterValues } from './scripted/parameters.ts';
import type { Verdict } from './verdict.ts';

export interface RecoveryRequest {
  cluster: string;
  /** The node to recover. Defaults to the only affected node; if several are affected, the run refuses. */
  node?: string;
  requester: string;
  /** Stop after the plan. */
  dryRun?: boolean;
  /** Allows a plan that gives a kubelet temporary cluster-admin, if nothing safer applies. */
  breakGlass?: boolean;
  /** The user's input and choices for when etcd has lost quorum. */
  restore?: RestoreChoices;
  staged?: StagedSnapshot;
  differences?: DifferenceChoices;
  /** Set if a person has asked to replace `node`. */
  replace?: ReplaceChoices;
  /** For a custom runbook. */
  parameters?: ParameterValues;
  /** The requester's diagnosis, if no runbook repairs its cause. The run makes no plan, and refuses with this text. */
  unrepairable?: { cause: string; next: string };
  /** The finding, if the health check that proposed the run found only warnings for it to repair. */
  warning?: string;
  /** The requester's reason. */
  reason?: string;
  /** `trigger`: requested by another program through `cpr serve`. */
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

/** The full user-visible state of a run; the result of the `state` query. */
export interface RunState {
  runbook: string;
  cluster: string;
  node?: string;
  replace?: ReplaceChoices;
  /** As requested. The plan also has the defaults. */
  parameters?: ParameterValues;
  requester: string;
  startedAt: string;
  phase: Phase;
  approvals: ApprovalMode;
  /** A signed statement about this run must include these and the plan. */
  workflow: string;
  firstRun: string;
  /** For a signed abort or supersede. */
  nonce: string;
  plan?: Plan;
  digest?: string;
  gate?: ApprovalRequest;
  steps: StepState[];
  /** The run may have made changes beyond `steps`: it has since shown another plan, or it was reset. */
  actedBefore?: true;
  blocked?: BlockedStep;
  /** What the run intentionally leaves behind and how to remove it, one sentence each. */
  kept?: string[];
  /** The data that the run discarded, as far as is known, one line each. */
  lost?: string[];
  /** Replaced plans, oldest first; at most one per approval request. */
  drifts?: Drift[];
  /** Recoveries are paused: no change starts until they are resumed. */
  paused?: RecoveryPause;
  /**
   * Set immediately before the irreversible change; until then, an abort rolls everything back. `abortMeans` is what an
   * abort still does afterwards; if absent, an abort is refused.
   */
  pastPointOfNoReturn?: { stepId: string; at: string; abortMeans?: string };
  /** Approval responses and commands that were not accepted, newest last, at most 50. */
  refused: RefusedMessage[];
  refusedCount: number;
  timeline: TimelineEntry[];
  verdict?: Verdict;
  /** The diagnosis of the whole cluster after a repair. */
  finalCheck?: DiagnosisResult;
  /** When the run could not continue, because no worker was running. Set when the run ends. */
  interruptions?: Interruption[];
  /** Set by a client: no worker responds, so this state is the progress that the run last stored. It has no timeline. */
  storedAt?: string;
  outcome?: Outcome;
}

/** ISO 8601. The worker stopped at or after `from`. */
export interface Interruption {
  from: string;
  to: string;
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

/** A plan that was shown for approval, and the plan that replaced it. */
export interface Drift {
  /** The ID of the approval request whose approvals no longer count. */
  gate: string;
  at: string;
  why: string;
  /** Digests. */
  before: string;
  after: string;
  /** Line by line: `- ` only in the old plan, `+ ` only in the new one, `  ` in both. */
  lines: string[];
}

export interface RecoveryPause {
  by: string;
  reason: string;
  /** ISO 8601. */
  since: string;
  /** Undefined in `open` mode, where the name is not verified. */
  proof?: VerifiedSigner;
  /** The run waits because the pause state is unreadable or not verified yet; `reason` says which. */
  assumed?: true;
}

/** A failed step that is waiting for a user's decision. */
export interface BlockedStep {
  stepId: string;
  error: string;
  errorType: string;
  since: string;
  /** For a signed decision; new for each failure. */
  nonce: string;
  /** `abort` may be missing after the point of no return, and `skip` if the plan does not allow it. */
  choices: ResolveAction[];
  /** The consequence of skipping this step, from the plan. Only set if `skip` is a choice. */
  skipMeans?: string;
  /** What to know before deciding. */
  advice: string;
}

export type ResolveAction = 'retry' | 'skip' | 'abort';

export interface ResolveStep extends AuthoredMessage {
  stepId: string;
  /** The `since` of the failure being resolved, so that a duplicate message cannot resolve the next failure. */
  since?: string;
  action: ResolveAction;
}

/** Stops the run and rolls back. As `supersede`, ends a run that has made no changes, to release the cluster lock. */
export type AbortRequest = AuthoredMessage;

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
  /** Working, but on a temporary credential or with one member missing. `owed` describes the required follow-up. */
  | 'owed'
  | 'refused'
  | 'rejected'
  | 'expired'
  | 'resolved'
  | 'aborted'
  | 'superseded'
  /** Terminated in Temporal. The run cannot record this itself; see `asTerminated`. */
  | 'terminated'
  | 'dry-run';

/** How a run ended. */
export interface Outcome {
  status: OutcomeStatus;
  /** The refusal name, `GateExpired`, `FaultGone`, or a user action such as `AbortedByHuman`. */
  reason?: string;
  sentence: string;
  evidence: Evidence[];
  handOver?: string;
  /** The runbook for another fault that the cluster still has. */
  nextRunbook?: string;
  owed?: RequiredFollowUp;
  votes: RecordedResponse[];
  endedAt: string;
}

/** The follow-up required after a run, and who is responsible for it. */
export interface RequiredFollowUp {
  what: string;
  /** `workflow follow-up/prod-eu-1/master-1`. */
  keptBy: string;
  /** The follow-up is another run of the same runbook. The outcome's advice includes the command for it. */
  isNextRun?: true;
}

/** Whether an abort would be accepted now, even if it can no longer roll everything back. */
export function isAbortable({ pastPointOfNoReturn: past }: Pick<RunState, 'pastPointOfNoReturn'>): boolean {
  return past === undefined || past.abortMeans !== undefined;
}

/** The run's ID on nodes: safe in a path, and stable across a Reset so that the run finds its backup again. */
export function nodeRunId(firstRun: string): string {
  return firstRun.replaceAll('-', '').slice(0, 12);
}

/** One recovery per cluster, regardless of the runbook: the workflow ID is the lock. */
export function recoveryWorkflowId(cluster: string): string {
  return `recovery/${cluster}`;
}
