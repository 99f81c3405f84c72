import { labelOf } from '../../../domain/pages/labels.ts';
import { commandOf } from '../../../domain/pages/next-steps.ts';
import { describeProgress } from '../../../domain/pages/progress-text.ts';
import { approvedBy, doneOf, endOf, phases } from '../../../domain/pages/run-summary.ts';
import { headingOf, summaryOf } from '../../../domain/pages/summaries.ts';
import { mayHaveMadeChanges } from '../../../domain/run/outcome/run-effects.ts';
import type { Outcome, OutcomeStatus, RunState, StepState } from '../../../domain/run/run.ts';
import type { Wait } from '../../../domain/run/verdict.ts';
import { asSentence, cut, formatDuration, sentenceCase } from '../../../domain/text.ts';
import { renderPaused } from '../pause.ts';
import {
  joinNonEmpty,
  labeled,
  oneLine,
  PAGE_WIDTH,
  printable,
  table,
  WIDE,
  wrap,
  wrapKeepingCode,
} from '../text.ts';
import { formatTime, timeOfDay, withLocalTimes } from '../time.ts';
import type { View } from '../view.ts';
import { renderApprovalRequest, renderPlanOf, timeLeft } from './plan.ts';
import { renderBlocked, renderSteps, titleOfStep, waitingLines, withRight } from './steps.ts';

/** Shows the plan while the run is waiting for approval, otherwise its steps; then what it is waiting for. */
export function renderRun(state: RunState, view: View): string {
  const isWaiting = state.phase === 'waiting-for-approval';
  const parts = view.wide
    ? [
        renderPlanOf(state, view),
        renderHead(state, view),
        renderStepTable(state),
        renderTimeline(state, view),
      ]
    : [isWaiting ? renderPlanOf(state, view) : renderProgress(state, view)];
  return joined([...parts, renderWait(state, view)]);
}

function joined(parts: string[]): string {
  return joinNonEmpty(parts, '\n\n');
}

export function renderProgress(state: RunState, view: View): string {
  return joined([renderHead(state, view), state.steps.length > 0 ? renderSteps(state, view) : '']);
}

function renderHead(state: RunState, view: View): string {
  const { style, now, wide, page } = view;
  const heading = oneLine(headingOf(state));
  if (!wide) return withRight(heading, statusOf(state, now)).replace(heading, style.bold);
  const lines = [
    `${style.bold(heading)}: ${statusOf(state, now)}`,
    style.dim(`started ${formatTime(state.startedAt, now)} by ${oneLine(state.requester)}`),
  ];
  return [...lines, ...(page === undefined ? [] : [style.dim(page)])].join('\n');
}

/** A short status with a duration. Time counts from the first step, excluding the wait for approval. */
function statusOf(state: RunState, now: number): string {
  return state.storedAt === undefined ? liveStatusOf(state, now) : 'stalled';
}

function liveStatusOf({ outcome, paused, blocked, phase, steps }: RunState, now: number): string {
  if (paused && !outcome) return 'paused';
  if (blocked && !outcome) return `blocked for ${formatDuration(now - Date.parse(blocked.since))}`;
  if (phase === 'waiting-for-approval') return 'waiting for approval';
  const firstStepStartedAt = steps.flatMap(({ startedAt }) => startedAt ?? []).sort()[0];
  const spent = formatDuration(
    (outcome ? Date.parse(outcome.endedAt) : now) - Date.parse(firstStepStartedAt ?? ''),
  );
  if (outcome) return outcome.status === 'healed' ? `recovered in ${spent}` : labelOf(outcome.status);
  return firstStepStartedAt === undefined ? phase : `running ${spent}`;
}

function renderStepTable({ steps }: RunState): string {
  if (steps.length === 0) return '';
  const rows = steps.map((step) => {
    const what = step.note ? `${step.sentence}: ${step.note}` : step.sentence;
    return [step.id, labelOf(step.state), took(step), [what, ...waitingLines(step)].join('. ')];
  });
  return table(['STEP', 'STATE', 'DURATION', 'DESCRIPTION'], rows, WIDE);
}

function took({ startedAt, endedAt }: StepState): string {
  return startedAt && endedAt ? formatDuration(Date.parse(endedAt) - Date.parse(startedAt)) : '';
}

function renderTimeline({ timeline }: RunState, view: View): string {
  if (timeline.length === 0) return '';
  return [view.style.dim('Timeline'), ...timeline.map(({ at, text }) => eventLine(at, text, view))].join(
    '\n',
  );
}

function eventLine(at: string, text: string, view: View): string {
  return wrapKeepingCode(
    withLocalTimes(text, view.now),
    '            ',
    undefined,
    `  ${timeOfDay(at, view.now)}  `,
  );
}

/** What the run is waiting for and how to respond, or its outcome. Empty while the run is making progress. */
function renderWait(state: RunState, view: View): string {
  if (state.outcome) return renderOutcome(state, state.outcome, view);
  if (state.storedAt !== undefined) return renderStalled(state, view);
  return joined([
    state.paused ? renderPaused(state.cluster, state.paused, view) : '',
    renderPlanningWait(state, view),
    state.blocked ? renderBlocked(state, state.blocked, view) : '',
    state.phase === 'waiting-for-approval' ? renderApprovalRequest(state, view) : '',
  ]);
}

/** Shows no commands, because the run cannot receive a decision without a worker. */
function renderStalled(state: RunState, { style, now }: View): string {
  const { plan, phase, blocked, storedAt = '' } = state;
  return joinNonEmpty([
    labeled(
      'Stalled',
      `Last progress at ${formatTime(storedAt, now)}, when the run was ${phases[phase]}.`,
      style,
    ),
    labeled('Progress', describeProgress(state) ?? 'No step has started.', style),
    labeled('Error', blocked?.error ?? '', style),
    labeled('Plan', plan && phase !== 'waiting-for-approval' ? summaryOf(plan).plan : '', style),
    labeled('Approvers', approvedBy(state) ?? '', style),
  ]);
}

/** Why there is no plan yet, and for how much longer. Empty unless the runbook has decided to wait. */
export function renderPlanningWait(state: RunState, { now }: View): string {
  const wait = planningWaitOf(state);
  if (!wait) return '';
  return `${sentenceCase(describeWait(wait, now))}\n${wrap(withLocalTimes(wait.because, now), '  ')}`;
}

function planningWaitOf({ verdict, phase }: RunState): Wait | undefined {
  return verdict?.kind === 'wait' && phase !== 'closed' ? verdict : undefined;
}

function describeWait({ until }: Wait, now: number): string {
  if (until === undefined) return 'waiting before planning';
  const leftMs = Date.parse(until) - now;
  const remaining = leftMs >= 1000 ? `${formatDuration(leftMs)} left` : 'until the next check';
  return `waiting to confirm the fault, ${remaining}`;
}

function renderOutcome(state: RunState, outcome: Outcome, view: View): string {
  if (outcome.status === 'refused') return renderRefusal(state, view);
  const { now, style, hidesReport } = view;
  const { owed, handOver: nextStep, status } = outcome;
  const approvers = status === 'terminated' && approvedBy(state);
  const lines = [wrap(withLocalTimes(endOf(state), now)), ''];
  if (approvers) lines.push(labeled('Approvers', approvers, style));
  if (status !== 'healed') lines.push(labeled('Done', doneOf(state) ?? '', style));
  if (owed) lines.push(labeled('Follow-up', `${asSentence(owed.what)} Tracked by ${owed.keptBy}.`, style));
  if (nextStep !== undefined) lines.push(labeled('Next', nextStep, style));
  if (!hidesReport) lines.push(labeled('Report', '', style, [`cpr report ${state.cluster}`]));
  return lines.join('\n').trimEnd();
}

/** Why a recovery was refused or stopped, and what to do instead; with `wide`, also the evidence. */
export function renderRefusal(state: RunState, { wide, style }: Pick<View, 'wide' | 'style'>): string {
  const { cluster, outcome } = state;
  if (!outcome) return '';
  const { reason, sentence, handOver: nextStep = '', evidence } = outcome;
  const explained = reason === undefined ? [] : [`cpr explain ${reason}`];
  const why = wrap(`${mayHaveMadeChanges(state) ? 'Stopped' : 'Refused'}: ${afterColon(sentence)}`);
  const found = wide
    ? ['', ...evidence.map(({ fact, source }) => wrap(`${fact} [${source}]`, '    ', PAGE_WIDTH, '  - '))]
    : [labeled('Evidence', '', style, [`cpr status ${cluster} -o wide`])];
  return [why, '', labeled('Next', withoutReference(nextStep), style, explained), ...found].join('\n');
}

/** Lowercases the first letter, unless the first word is a name. */
function afterColon(sentence: string): string {
  return sentence.replace(/^[A-Z][a-z]*(?![\w-])/, (word) => word.toLowerCase());
}

/** Strips the documentation reference, which is shown separately. Runs from older versions reference a file. */
function withoutReference(advice: string): string {
  return advice.replace(/ See (`cpr explain \w+`|docs\/refusals\.md#\w+)\.$/, '');
}

/** The final state that a command shows: waiting for approval (with the plan), blocked, or finished. */
export function renderEnd(state: RunState, view: View): string {
  const { outcome, phase } = state;
  // Without configured approvals, show the plan so that it can be carried out manually.
  if (phase === 'waiting-for-approval' || outcome?.reason === 'ApprovalsNotConfigured')
    return `${renderPlanOf(state, view)}\n\n${renderWait(state, view)}`;
  if (!outcome) return renderRun(state, view);
  const { status } = outcome;
  if (status === 'dry-run') {
    return `${renderPlanOf(state, view)}\n\nDry run: nothing was changed and no approval was requested. To start:\n  ${commandOf(state)}`;
  }
  if (status === 'refused') return renderWait(state, view);
  return `${headOf(state, status, view)}\n${renderWait(state, view)}`;
}

function headOf({ cluster }: RunState, status: OutcomeStatus, { style }: View): string {
  const paint = status === 'healed' || status === 'resolved' ? style.green : style.yellow;
  return `${style.bold(cluster)}: ${paint(labelOf(status))}`;
}

/** The timeline events added since `before`, or all events if `before` is undefined. */
export function newEvents(before: RunState | undefined, after: RunState, view: View): string[] {
  // Compare from the end: a very long timeline is truncated in the middle.
  const seen = before?.timeline.at(-1);
  const { timeline } = after;
  const last = seen ? timeline.findLastIndex(({ at, text }) => at === seen.at && text === seen.text) : -1;
  const events = timeline.slice(last + 1).map(({ at, text }) => eventLine(at, text, view));
  return [...events, ...newWaits(before, after, view), ...planChanges(before, after)];
}

/** Conditions that differ only in a counter or a time are printed once. */
function newWaits(before: RunState | undefined, after: RunState, view: View): string[] {
  const known = new Set(before?.steps.flatMap(waitingLines).map(withoutNumbers));
  const fresh = after.steps.flatMap(waitingLines).filter((line) => !known.has(withoutNumbers(line)));
  const wait = planningWaitOf(after);
  // The timeline already has the reason.
  if (wait?.until !== undefined && wait.reason !== (before && planningWaitOf(before))?.reason)
    fresh.push(sentenceCase(describeWait(wait, view.now)));
  return fresh.map((line) => eventLine(new Date(view.now).toISOString(), line, view));
}

function withoutNumbers(line: string): string {
  return line.replaceAll(/(?<![a-z]-)\d+/g, '');
}

/** The line-by-line diff against the previous plan. */
function planChanges(before: RunState | undefined, after: RunState): string[] {
  const fresh = (after.drifts ?? []).slice(before?.drifts?.length ?? 0);
  return fresh.flatMap(({ lines }) => lines.map((line) => cut(`    ${printable(line)}`, PAGE_WIDTH)));
}

export function currentActivity(state: RunState, now: number): string {
  if (state.paused) return `paused by ${oneLine(state.paused.by)}, waiting for cpr resume`;
  if (state.blocked) return 'a step failed, waiting for cpr resolve';
  if (state.phase === 'waiting-for-approval' && state.gate) {
    return `waiting for approval, ${timeLeft(state.gate, now)} left`;
  }
  const running = state.steps.find((step) => step.state === 'running');
  if (running?.startedAt)
    return `${titleOfStep(state, running)}, ${formatDuration(now - Date.parse(running.startedAt))}`;
  const wait = planningWaitOf(state);
  return wait ? describeWait(wait, now) : (activities[state.phase] ?? state.phase);
}

const activities: Partial<Record<RunState['phase'], string>> = {
  observing: 'inspecting the cluster',
  closed: 'checking for other faults',
  deciding: 'planning',
};
