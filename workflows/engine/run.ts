import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';
import { log, setCurrentDetails, upsertSearchAttributes, uuid4, workflowInfo } from '@temporalio/workflow';
import {
  type ApprovalRequest,
  effectiveResponses,
  missingApprovals,
  type RecordedResponse,
} from '../../domain/approvals/approval.ts';
import type { ApiEndpoint } from '../../domain/cluster/observation.ts';
import type { Reading } from '../../domain/cluster/reading.ts';
import { renderDetails } from '../../domain/pages/run-page.ts';
import { mayHaveMadeChanges } from '../../domain/run/outcome/run-effects.ts';
import { defaultPolicy, type Policy } from '../../domain/run/policy/policy.ts';
import type { Recheck } from '../../domain/run/recheck.ts';
import {
  isAbortable,
  nodeRunId,
  type Outcome,
  type Phase,
  type RecoveryRequest,
  type ResolveAction,
  type RunState,
} from '../../domain/run/run.ts';
import type { Proceed, Refuse } from '../../domain/run/verdict.ts';
import type { SearchAttributeName } from '../../domain/search-attributes.ts';
import { countPhase, type EnteredPhase } from '../temporal/metrics.ts';
import { randomnessSeed } from '../temporal/seed.ts';
import { noVerifications, type Verifications } from './handlers/verify-signature.ts';
import { storeProgress } from './store-progress.ts';

/** One run of a runbook: the user-visible `state`, plus workflow-internal fields. */
export interface Run {
  state: RunState;
  request: RecoveryRequest;
  /** Identifies this run on the node. Path-safe and stable across resets, so that backups can be found again. */
  runId: string;
  policy: Policy;
  /** The hashes of the worker's node scripts, at the last observation. */
  scripts?: Record<string, string>;
  /** Set when a user or a cancel request stops the run. Takes effect before the next step. */
  stop?: Stop;
  /** Set when a step's final preflight check finds that the plan must no longer be executed. */
  withdrawn?: Withdrawal;
  /** The recheck after the approval, until the first step has used it. */
  approvalRecheck?: Recheck;
  /** How often that recheck was outdated before the first step could start. */
  delayedStarts?: number;
  /** Why the worker did not accept the last approval. The next approval request shows it. */
  approvalNotAccepted?: string;
  /** The user's decision on the blocked step. */
  resolution?: { action: ResolveAction; by: string; reason: string };
  /** Results of the latest successful verification. */
  proofs: string[];
  /** Next steps after recovery, from the latest successful verification. */
  next?: string;
  /** From the latest successful verification. */
  remainingFault?: string | undefined;
  /** What the run deliberately leaves in place, keyed by kind. */
  kept: Map<string, string>;
  /** The latest 200 accepted approval responses, including those for outdated plans. Used in the report. */
  votes: RecordedResponse[];
  /** The number of approval requests so far. */
  approvalRequests: number;
  verifications: Verifications;
  notifications: NotificationTracker;
  /** The run's `TerminationWatch` has been started. */
  isWatched?: true;
  /** The randomness seed at the last check. A different seed indicates a reset. */
  seed: string;
  attributes: Partial<Record<SearchAttributeName, string>>;
  /** When the last activity ended, by its worker's clock, if recoveries were not paused then. */
  notPausedAt?: number;
  /** The progress in the memo, as JSON. */
  storedProgress?: string;
  /** Set when a signal reports that the fault may have cleared while the run is waiting for approval. */
  recheckNow?: boolean;
  /** The current phase and its start time, for metrics. */
  entered?: EnteredPhase;
  /** The master used to reach the API in the last observation. Absent if the API endpoint was used. */
  fallbackMaster?: string;
}

export interface Stop {
  how: 'abort' | 'supersede' | 'reject';
  by: string;
  reason: string;
}

export interface Withdrawal {
  verdict: Refuse;
  /** The refusal indicates that there is nothing left to fix. */
  faultGone: boolean;
}

/** Tracks the notifications that a run has started. */
export interface NotificationTracker {
  isAny: boolean;
  /** The number of notifications whose start Temporal has not confirmed yet. */
  starting: number;
  /** The latest notification asked a person to act. */
  isWaiting?: boolean;
  /** A step has failed, so notifications are critical even if the run repairs only a warning. */
  hasFailed?: true;
  /** The run opened an alert under an earlier release, and the `Incident` workflow has not taken it over yet. */
  hasOwnAlert?: boolean;
}

/** A run's outcome without the approvals and the end time. */
export type Ending = Omit<Outcome, 'votes' | 'endedAt'>;

/** The state is queried, rendered and returned, so it must stay small. */
const maxTimelineEntries = 400;

export function openRun(runbook: string, request: RecoveryRequest): Run {
  const run: Run = {
    request,
    runId: nodeRunId(workflowInfo().firstExecutionRunId),
    policy: defaultPolicy,
    proofs: [],
    kept: new Map(),
    votes: [],
    approvalRequests: 0,
    verifications: noVerifications(),
    notifications: { isAny: false, starting: 0 },
    seed: randomnessSeed(),
    attributes: {},
    state: {
      runbook,
      cluster: request.cluster,
      requester: request.requester,
      startedAt: now(),
      workflow: workflowInfo().workflowId,
      firstRun: workflowInfo().firstExecutionRunId,
      nonce: uuid4(),
      phase: 'observing',
      approvals: 'none',
      steps: [],
      refused: [],
      refusedCount: 0,
      timeline: [],
    },
  };
  if (request.node !== undefined) run.state.node = request.node;
  if (request.replace) run.state.replace = request.replace;
  if (request.parameters) run.state.parameters = request.parameters;
  return run;
}

export function setPolicy(run: Run, policy: Policy): void {
  run.policy = policy;
  run.state.approvals = policy.approvals;
}

/** Logs each switch between the inventory's API endpoint and a master's local API server. */
export function reportApiRoute(run: Run, api: Reading<ApiEndpoint>): void {
  if (!api.known) return;
  const { server, through } = api.value;
  if (through?.master === run.fallbackMaster) return;
  if (through) {
    run.fallbackMaster = through.master;
    logEvent(
      run,
      `The API endpoint ${server} is not responding (${through.because}): reading the cluster through the API server on ${through.master}`,
    );
    return;
  }
  delete run.fallbackMaster;
  logEvent(run, `The API endpoint ${server} is responding again`);
}

/** Workflow time, which is deterministic on replay. */
export function now(): string {
  return new Date().toISOString();
}

export function logEvent(run: Run, text: string): void {
  const { timeline } = run.state;
  timeline.push({ at: now(), text });
  // Drop entries from the middle: the start shows the original fault, and the end shows the current state.
  if (timeline.length > maxTimelineEntries) timeline.splice(maxTimelineEntries / 2, 1);
  log.info(text, { cluster: run.state.cluster, phase: run.state.phase });
  publish(run);
}

export function enterPhase(run: Run, phase: Phase, text: string): void {
  run.state.phase = phase;
  run.entered = countPhase(run.state, run.entered);
  logEvent(run, text);
}

export function showPlan(run: Run, proposal: Proceed): void {
  const { plan, digest, because } = proposal;
  const { state } = run;
  state.verdict = proposal;
  state.plan = plan;
  state.digest = digest;
  // A cluster-wide plan has no target node.
  if (plan.target === plan.cluster) delete state.node;
  else state.node = plan.target;
  if (mayHaveMadeChanges(state)) state.actedBefore = true;
  state.steps = plan.steps.map(({ id, sentence }) => ({ id, sentence, state: 'pending' }));
  logEvent(run, `Plan ${digest.slice(0, 12)}: ${because}`);
}

/** Updates the run's details page, its memo and its search attributes in the Web UI. */
export function publish(run: Run): void {
  setCurrentDetails(renderSafely(() => renderDetails(run.state)));
  storeProgress(run);
  const wanted = attributesOf(run.state);
  const changed = (Object.keys(wanted) as SearchAttributeName[]).filter(
    (name) => run.attributes[name] !== wanted[name],
  );
  if (changed.length === 0) return;
  run.attributes = wanted;
  upsertKeywords(changed.map((name) => [name, wanted[name]]));
}

export function upsertKeywords(values: [SearchAttributeName, string][]): void {
  upsertSearchAttributes(
    values.map(([name, value]) => ({
      key: defineSearchAttributeKey(name, SearchAttributeType.KEYWORD),
      value,
    })),
  );
}

/** A rendering error must never stop a recovery: any non-Temporal error would stall the run indefinitely. */
export function renderSafely(render: () => string): string {
  try {
    return render();
  } catch (error) {
    return `This page could not be rendered (${String(error)}). Use the \`state\` query to get the full data.`;
  }
}

function attributesOf(state: RunState): Record<SearchAttributeName, string> {
  return {
    ClusterId: state.cluster,
    RunbookPhase: state.phase,
    IncidentState: incidentState(state),
    ApprovalState: approvalState(state),
  };
}

function incidentState(state: RunState): string {
  if (state.outcome) return state.outcome.status;
  if (state.blocked) return 'blocked';
  return state.paused ? 'paused' : 'open';
}

function approvalState(state: RunState): string {
  if (state.phase === 'waiting-for-approval') return 'waiting';
  if (state.outcome?.status === 'rejected' || state.outcome?.status === 'expired')
    return state.outcome.status;
  return state.gate && missingApprovals(state.gate) === 0 ? 'approved' : 'none';
}

/** The latest abort overrides any earlier stop request. */
export function requestStop(run: Run, stop: Stop): void {
  if (run.stop === undefined || stop.how === 'abort') run.stop = stop;
}

export function isAborted({ stop }: Pick<Run, 'stop'>): boolean {
  return stop?.how === 'abort';
}

/** Past the point of no return, an abort takes effect only if the runbook defines what it does. */
export function mustStop(run: Run): boolean {
  return isAborted(run) && isAbortable(run.state);
}

/** Returns who stopped the run while it was waiting for approval. Rejections are stored in the approval request. */
export function stopAt(run: Run, request: ApprovalRequest): Stop | undefined {
  const no = effectiveResponses(request).find((response) => response.decision === 'reject');
  return run.stop ?? (no && { how: 'reject', by: no.by, reason: no.reason });
}
