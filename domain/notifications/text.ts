import { effectiveResponses, missingApprovals } from '../approvals/approval.ts';
import { ifDefined } from '../if-defined.ts';
import { plain } from '../pages/markdown.ts';
import { commandOf } from '../pages/next-steps.ts';
import { describeRepeatedRequest } from '../pages/progress-text.ts';
import { approvedBy, doneOf, endOf } from '../pages/run-summary.ts';
import { summaryOf } from '../pages/summaries.ts';
import { copyableWord } from '../pages/waiting.ts';
import { mayHaveMadeChanges } from '../run/outcome/run-effects.ts';
import { nodeRunId, type Outcome, type OutcomeStatus, type RunState } from '../run/run.ts';
import { scriptedRunbook } from '../run/scripted/runbook.ts';
import type { RunSeverity } from '../run/verdict.ts';
import { runbookNamed } from '../runbooks/index.ts';
import {
  type NotificationEvent,
  notificationId,
  type NotifiedRun,
  type RunNotification,
} from './notification.ts';

type NotificationText = Pick<RunNotification, 'sentence' | 'details' | 'until' | 'command' | 'needsSomebody'>;

interface EventDetails {
  event: NotificationEvent;
  reminder: boolean;
  at: string;
  /** The current execution, used for the link. */
  runId: string;
  /** The finding, if it is only a warning. Unlike the plan, it says how much time is left. */
  warning?: string | undefined;
  /** One of the run's steps has failed, now or earlier. */
  hasFailed?: boolean | undefined;
}

/** Never throws: a failure to build a message must not stop a recovery. */
export function notificationFor(state: RunState, details: EventDetails): RunNotification {
  const { event, reminder, at, runId, warning } = details;
  const { cluster, runbook, node, workflow, firstRun, outcome, gate } = state;
  const attended = event !== 'approval-needed' || (gate && effectiveResponses(gate).length > 0);
  const text = textOrFallback(state, event, reminder);
  if (warning && event === 'approval-needed') text.details.unshift(plain(warning, 600));
  const severity = severityOf(state, details, text);
  return {
    id: notificationId(cluster, nodeRunId(firstRun), event, at),
    event,
    ...(reminder && { reminder }),
    at,
    cluster,
    severity: severity === 'critical' ? severity : 'warning',
    ...text,
    run: {
      runbook,
      ...ifDefined({ node }),
      workflowId: workflow,
      runId,
      firstRun,
      ...(outcome && { status: outcome.status }),
      ...(attended && !outcome && { attended }),
      ...(severity === 'info' && { needsNoAlert: true }),
    },
    alerts: {},
  };
}

/** A custom runbook's own severity ends when it stops between two changes, which may have left a master down. */
function severityOf(
  state: RunState,
  { warning, hasFailed }: EventDetails,
  text: NotificationText,
): RunSeverity {
  if (hasFailed) return 'critical';
  const own = state.verdict?.severity;
  if (own === undefined) return warning ? 'warning' : 'critical';
  return text.needsSomebody && mayHaveMadeChanges(state) ? 'critical' : own;
}

/** For a terminated run whose state cannot be read, so it may have changed anything. */
export function terminatedUnread(cluster: string, run: NotifiedRun, at: string): RunNotification {
  return {
    id: notificationId(cluster, nodeRunId(run.firstRun), 'ended', at),
    event: 'ended',
    at,
    cluster,
    sentence: `The recovery of ${cluster} was terminated in Temporal.`,
    details: ['Its state could not be read. Its history in the Web UI shows which steps it ran.'],
    command: `cpr diagnose ${copyableWord(cluster)}`,
    needsSomebody: true,
    run: { ...run, status: 'terminated' },
    alerts: {},
  };
}

/** The notification that `cpr notify --test` sends. */
export function testNotification(cluster: string, by: string, at: string, id: string): RunNotification {
  return {
    id: notificationId(cluster, 'test', id, at),
    event: 'test',
    at,
    cluster,
    sentence: `This is a test: recovery notifications for ${plain(cluster, 80)} will be sent here.`,
    details: [`Sent by ${plain(by, 80)}. Nothing is wrong, and no action is needed.`],
    needsSomebody: false,
  };
}

function textOrFallback(state: RunState, event: NotificationEvent, reminder: boolean): NotificationText {
  try {
    return truncate(textBuilders[event](state, reminder));
  } catch {
    const sentence = `The recovery of ${state.cluster} has an update (${event}).`;
    return { sentence, details: [], command: statusCommand(state), needsSomebody: event !== 'ended' };
  }
}

const textBuilders: Record<NotificationEvent, (state: RunState, reminder: boolean) => NotificationText> = {
  'approval-needed': approvalNeeded,
  'decision-needed': decisionNeeded,
  paused,
  'alerts-resolved': ({ cluster }) => ({
    sentence: `The recovery of ${cluster} is continuing.`,
    details: [],
    needsSomebody: false,
  }),
  ended,
};

function approvalNeeded({ cluster, plan, gate, drifts }: RunState, reminder: boolean): NotificationText {
  const missing = gate ? missingApprovals(gate) : 1;
  const { problem, plan: planned, impact } = plan ? summaryOf(plan) : { problem: '', plan: '', impact: '' };
  const approvers = (gate ? effectiveResponses(gate) : []).map(({ by }) => plain(by, 80));
  const waitingText = reminder ? 'is still waiting' : 'is waiting';
  const wait = `${cluster} ${waitingText} for ${approvalsText(missing, approvers.length > 0)}`;
  return {
    sentence: `${wait}: ${afterColon(problem)}`,
    details: [
      drifts?.at(-1)?.gate === undefined ? '' : 'Approvals of an earlier plan do not apply to this plan.',
      plain(describeRepeatedRequest(gate), 600),
      approvers.length > 0 ? `Approved so far by ${approvers.join(', ')}.` : '',
      planned && `Plan: ${planned}`,
      impact,
    ],
    ...(gate && { until: gate.deadline }),
    command: `cpr approve ${copyableWord(cluster)}`,
    needsSomebody: true,
  };
}

function approvalsText(missing: number, isMore: boolean): string {
  if (missing === 1) return isMore ? 'one more approval' : 'an approval';
  return `${missing} ${isMore ? 'more ' : ''}approvals`;
}

function decisionNeeded(state: RunState, reminder: boolean): NotificationText {
  const { cluster, plan, blocked } = state;
  const { stepId = '', error = '', errorType = '', advice = '' } = blocked ?? {};
  const step = (plan && summaryOf(plan).steps[stepId]) ?? stepId;
  const waitingText = reminder ? 'is still waiting' : 'is waiting';
  return {
    sentence: `${cluster} ${waitingText} for a decision: the recovery failed at step “${step}”.`,
    details: [`${error} (${errorType})`, advice.replaceAll('`', '')],
    command: statusCommand(state),
    needsSomebody: true,
  };
}

function paused({ cluster, paused: pause }: RunState): NotificationText {
  const { by = 'unknown user', reason = '', assumed } = pause ?? {};
  const name = copyableWord(cluster);
  return {
    sentence: `The recovery of ${cluster} is still paused: ${reason} (${by}).`,
    details: ['The run continues when recoveries are resumed.'],
    // An assumed pause clears automatically, and there may be nothing to resume.
    command: assumed ? `cpr status ${name}` : `cpr resume ${name} --reason '…'`,
    needsSomebody: true,
  };
}

/** The opening of the final message. Other outcomes open with just the cluster name; the rest gives the reason. */
const endings: Partial<Record<OutcomeStatus, (cluster: string) => string>> = {
  healed: (cluster) => `${cluster} has recovered`,
  owed: (cluster) => `${cluster} is partly repaired, and follow-up is required`,
  refused: (cluster) => `${cluster} was not recovered`,
  expired: (cluster) => `The plan for ${cluster} was not approved in time`,
};

/** A refusal because there is nothing to repair must not read like a failure. */
function openingOf(state: RunState, outcome: NonNullable<RunState['outcome']>): string {
  const { cluster, runbook } = state;
  if (outcome.status === 'refused' && !isUnresolved(state, outcome))
    return `${cluster} does not need ${runbook}`;
  return endings[outcome.status]?.(cluster) ?? cluster;
}

function ended(state: RunState): NotificationText {
  const { cluster, outcome, plan } = state;
  if (!outcome) return { sentence: `The recovery of ${cluster} ended.`, details: [], needsSomebody: false };
  const { status, owed, handOver: nextStep } = outcome;
  const rest = status === 'expired' && plan ? summaryOf(plan).problem : endOf(state);
  return {
    sentence: `${openingOf(state, outcome)}: ${afterColon(rest)}`,
    details: [unrepaired(state, status), ...workOf(state, status), owed?.what ?? '', nextStep ?? ''],
    command: status === 'expired' ? commandOf(state) : `cpr report ${copyableWord(cluster)}`,
    needsSomebody: isUnresolved(state, outcome),
  };
}

/** A rejection or an abort does not end the outage, so the notification repeats the problem. */
function unrepaired({ plan }: RunState, status: OutcomeStatus): string {
  const isDeclined = status === 'rejected' || status === 'aborted';
  return isDeclined && plan ? `The repair was not completed: ${afterColon(summaryOf(plan).problem)}` : '';
}

/** Readers may not have seen a terminated run start, so its notification also says who approved it. */
function workOf(state: RunState, status: OutcomeStatus): string[] {
  const isCutOff = status === 'terminated' && mayHaveMadeChanges(state);
  const done = (status === 'healed' || isCutOff) && doneOf(state);
  const approved = isCutOff && approvedBy(state);
  return [approved ? `Approved by ${approved}` : '', done ? `Done: ${done}` : ''];
}

/**
 * Whether the fault remains although no person chose that outcome, or the run was terminated after it may have made
 * changes.
 */
function isUnresolved(state: RunState, { status, reason }: Outcome): boolean {
  const { runbook } = state;
  if (status === 'terminated') return mayHaveMadeChanges(state);
  const { healthyRefusal } = runbookNamed(runbook) ?? scriptedRunbook(runbook);
  return status === 'expired' || (status === 'refused' && reason !== healthyRefusal);
}

function statusCommand({ cluster }: RunState): string {
  return `cpr status ${copyableWord(cluster)}`;
}

/** Lowercases the first word for use after a colon: "The plan" becomes "the plan". Names are unchanged. */
export function afterColon(sentence: string): string {
  return sentence.replace(/^(The|An?|Every) /, (article) => article.toLowerCase());
}

/** Reduces text from a cluster or a user to single lines that fit every service's limits. */
export function truncate({ sentence, details, ...rest }: NotificationText): NotificationText {
  return {
    ...rest,
    sentence: plain(sentence, 500),
    details: details.map((detail) => plain(detail, 600)).filter((detail) => detail !== ''),
  };
}

/** "16:00 UTC on 2026-11-22" */
export function formatUtc(time: string): string {
  return `${time.slice(11, 16)} UTC on ${time.slice(0, 10)}`;
}
