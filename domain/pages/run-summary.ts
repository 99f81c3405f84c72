import type { RecordedResponse } from '../approvals/approval.ts';
import { describeRemainingChanges, mayHaveMadeChanges } from '../run/outcome/run-effects.ts';
import type { OutcomeStatus, RunState, StepState } from '../run/run.ts';
import { sentenceCase } from '../text.ts';
import { clock, code, list, safe } from './markdown.ts';
import { commandOf } from './next-steps.ts';
import { describeInterruptions, describeProgress } from './progress-text.ts';
import { headingOf, summaryOf } from './summaries.ts';

/** The summary at the top of the report and the run page, suitable for a ticket. Times are UTC for all readers. */

/** The cluster name and the plan's title, or the run's heading if there is no plan. */
export function titleOf(state: RunState): string {
  const text = state.plan ? summaryOf(state.plan).title : headingOf(state);
  return `${safe(state.cluster)}: ${safe(text)}`;
}

const endings: Record<OutcomeStatus, string> = {
  healed: 'Recovered',
  owed: 'Completed with follow-up required',
  refused: 'Refused',
  rejected: 'Rejected',
  expired: 'Not approved in time',
  resolved: 'Resolved without this run',
  aborted: 'Aborted',
  superseded: 'Superseded by another run',
  terminated: 'Terminated',
  'dry-run': 'Planned only (dry run)',
};

/** Completes "the run is …". */
export const phases: Record<RunState['phase'], string> = {
  observing: 'observing the cluster',
  deciding: 'planning',
  'waiting-for-approval': 'waiting for approval',
  acting: 'applying changes',
  blocked: 'blocked: a step failed and needs a decision',
  verifying: 'verifying the result',
  closed: 'finishing and about to report its outcome',
};

/** "Recovered on 18 December 2026, 02:04 to 02:05 UTC (KubeletAuthRecovery)." */
export function endingOf({ startedAt, outcome, runbook, phase, paused, storedAt }: RunState): string {
  const started = `${dateOf(startedAt)}, ${minuteOf(startedAt)}`;
  if (!outcome) {
    if (storedAt !== undefined)
      return `Open since ${started} UTC, and stalled: no worker is responding. This is the progress that the run stored at ${clock(storedAt)} UTC (${runbook}).`;
    const now = paused ? 'paused' : phases[phase];
    return `Open since ${started} UTC: the run is ${now} (${runbook}).`;
  }
  const { status, reason, endedAt } = outcome;
  const why = status === 'refused' && reason !== undefined ? ` (${code(reason)})` : '';
  const ended = `${dateOf(endedAt)}, ${minuteOf(endedAt)}`;
  const until = dateOf(endedAt) === dateOf(startedAt) ? minuteOf(endedAt) : ended;
  const when = ended === started ? started : `${started} to ${until}`;
  return `${endings[status]}${why} on ${when} UTC (${runbook}).`;
}

type Fact = [name: string, text: string | undefined];

/** One line each for what happened, what was done, who approved and what is left to do. Empty lines are omitted. */
export function briefOf(state: RunState): string {
  const facts: Fact[] = [
    ['What happened', happenedIn(state)],
    ...(state.outcome ? endedFacts(state) : openFacts(state)),
    ['Approved by', approvedBy(state)],
    ['Interrupted', describeInterruptions(state)],
    ['Left to do', leftToDo(state)],
  ];
  return list(facts.flatMap(([name, text]) => (text ? [`**${name}:** ${safe(text, 1_000)}`] : [])));
}

function happenedIn({ plan, outcome, verdict }: RunState): string | undefined {
  return plan ? summaryOf(plan).problem : (outcome?.sentence ?? verdict?.because);
}

function openFacts(state: RunState): Fact[] {
  if (!state.plan) return [];
  const { plan, impact } = summaryOf(state.plan);
  return [
    ['Plan', plan],
    ['Impact', impact],
    ['Done so far', doneOf(state)],
    ['Progress', describeProgress(state)],
  ];
}

function endedFacts(state: RunState): Fact[] {
  const isRepeated = state.outcome?.sentence === happenedIn(state);
  return [
    ['What was done', doneOf(state)],
    ['Outcome', isRepeated ? undefined : endOf(state)],
  ];
}

/** Summarizes the steps that make changes. */
export function doneOf(state: RunState): string | undefined {
  const { plan, steps, outcome } = state;
  if (!plan || !mayHaveMadeChanges(state)) return outcome && 'Nothing.';
  const { done: whole, steps: titles } = summaryOf(plan);
  if (steps.every((step) => step.state === 'done')) return whole;
  const mutatingIds = plan.steps.filter(({ changes }) => changes.length > 0).map(({ id }) => id);
  const named = (how: string, ...wanted: StepState['state'][]) => {
    const some = steps.filter((step) => wanted.includes(step.state) && mutatingIds.includes(step.id));
    return some.length === 0
      ? []
      : [`${how}${some.map(({ id, sentence }) => titles[id] ?? sentence).join('. ')}.`];
  };
  return [
    ...named('', 'done'),
    ...named(outcome ? 'Possibly incomplete: ' : 'In progress: ', 'running'),
    ...named('Possibly incomplete: ', 'blocked'),
    ...named('Skipped, possibly incomplete: ', 'skipped'),
    ...named('Rolled back: ', 'undone'),
  ].join(' ');
}

/** The outcome's sentence, without the part that repeats the summary of changes. */
export function endOf(state: RunState): string {
  const { outcome, actedBefore } = state;
  if (!outcome) return '';
  return actedBefore
    ? outcome.sentence
    : outcome.sentence.replace(describeRemainingChanges(state), '').trim();
}

export function approvedBy({ outcome, gate }: RunState): string | undefined {
  const responses = outcome?.votes ?? gate?.votes ?? [];
  const counted = responses.filter(
    (response) => response.decision === 'approve' && response.withdrawnAt === undefined,
  );
  return counted.length === 0 ? undefined : `${counted.map(approverText).join(', ')} UTC.`;
}

function approverText({ by, proof, at }: RecordedResponse): string {
  return `${by}${proof ? ', signed,' : ''} at ${clock(at)}`;
}

function leftToDo(state: RunState): string | undefined {
  const { outcome, plan } = state;
  if (!outcome) return undefined;
  const { owed, handOver: nextStep, status } = outcome;
  if (owed) return `${owed.what}. Owner: ${owed.keptBy}. ${nextStep ?? ''}`;
  if (nextStep !== undefined) return nextStep.replace(/^Still to do: /, '');
  if (status === 'dry-run') return `The entire plan. To start it, run "${commandOf(state)}".`;
  return status === 'healed' && plan ? summaryOf(plan).afterwards : 'Nothing.';
}

const months = 'January February March April May June July August September October November December'.split(
  ' ',
);

function dateOf(time: string): string {
  const [, year, month, day] = /^(\d{4})-(\d\d)-(\d\d)T/.exec(time) ?? [];
  return year === undefined ? safe(time, 40) : `${Number(day)} ${months[Number(month) - 1]} ${year}`;
}

function minuteOf(time: string): string {
  return clock(time).slice(0, 5);
}

/** The summary for the run's memo, which the Web UI shows as plain text, also without a worker. */
export function statusFacts(state: RunState): Record<string, string> {
  const { plan, outcome, phase } = state;
  const facts: Fact[] = [
    ['State', outcome ? endings[outcome.status] : sentenceCase(phases[phase])],
    ['Progress', describeProgress(state)],
    ['Plan', plan && summaryOf(plan).plan],
    ['Approved by', approvedBy(state)],
  ];
  return Object.fromEntries(facts.flatMap(([name, text]) => (text ? [[name, text.slice(0, 1000)]] : [])));
}
