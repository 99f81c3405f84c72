import { labelOf } from '../../domain/pages/labels.ts';
import { approvedBy, doneOf, endOf } from '../../domain/pages/run-summary.ts';
import { headingOf } from '../../domain/pages/summaries.ts';
import type { Outcome, RunState, StepState } from '../../domain/run/run.ts';
import { formatDuration, sentenceCase } from '../../domain/text.ts';
import { renderApprovalRequest } from './approval-request.ts';
import { labeled } from './labeled.ts';
import { renderPaused } from './pause.ts';
import { renderPlanOf } from './plan.ts';
import { renderRefusal } from './refusal.ts';
import { renderBlocked, renderSteps, waitingLines, withRight } from './steps.ts';
import { joinNonEmpty, oneLine, table, WIDE, wrap } from './text.ts';
import { formatTime, timeOfDay, withLocalTimes } from './time.ts';
import type { View } from './view.ts';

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
function statusOf({ outcome, paused, blocked, phase, steps }: RunState, now: number): string {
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

export function eventLine(at: string, text: string, view: View): string {
  return wrap(withLocalTimes(text, view.now), '            ', undefined, `  ${timeOfDay(at, view.now)}  `);
}

/** What the run is waiting for and how to respond, or its outcome. Empty while the run is making progress. */
export function renderWait(state: RunState, view: View): string {
  if (state.outcome) return renderOutcome(state, state.outcome, view);
  return joined([
    state.paused ? renderPaused(state.cluster, state.paused, view) : '',
    state.blocked ? renderBlocked(state, state.blocked, view) : '',
    state.phase === 'waiting-for-approval' ? renderApprovalRequest(state, view) : '',
  ]);
}

function renderOutcome(state: RunState, outcome: Outcome, { now, style, wide }: View): string {
  if (outcome.status === 'refused') return renderRefusal(state, { style, wide });
  const { owed, handOver, status } = outcome;
  const approvers = status === 'terminated' && approvedBy(state);
  return [
    wrap(withLocalTimes(endOf(state), now)),
    '',
    ...(approvers ? [labeled('Approvers', approvers, style)] : []),
    ...(status === 'healed' ? [] : [labeled('Done', doneOf(state) ?? '', style)]),
    ...(owed ? [labeled('Follow-up', `${sentenceCase(owed.what)}. Tracked by ${owed.keptBy}.`, style)] : []),
    ...(handOver === undefined ? [] : [labeled('Next', handOver, style)]),
    labeled('Report', '', style, [`cpr report ${state.cluster}`]),
  ].join('\n');
}
