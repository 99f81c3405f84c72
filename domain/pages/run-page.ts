import { abortPayload, mustSign } from '../approvals/validate-command.ts';
import type { ApprovalMode } from '../run/policy/policy.ts';
import { isAbortable, type Outcome, type RunState, type StepState } from '../run/run.ts';
import { labelOf } from './labels.ts';
import { clock, code, list, paragraphs, safe, span, table } from './markdown.ts';
import { refusedMessages } from './parts.ts';
import { diffBlock, planTable, scriptList, successCriteria } from './plan-text.ts';
import { briefOf, phases } from './run-summary.ts';
import { grantsTemporaryAdmin, headingOf, isDangerous, summaryOf } from './summaries.ts';
import { copyableWord, menuFor, waitingSections } from './waiting.ts';

/**
 * Renders a run for "Current details" in the Temporal Web UI: what happened, what it is waiting for, and what to send.
 * A plan comes before the way to approve it, and other required actions come first. Sections that exceed the size limit are dropped from the end.
 */
export function renderDetails(state: RunState): string {
  return joinWithinLimit([
    headline(state),
    ...(state.phase === 'waiting-for-approval'
      ? [overview(state), shortPlan(state), ...waitingSections(state)]
      : [...waitingSections(state), overview(state)]),
    evidenceSection(state),
    steps(state),
    plan(state),
    timeline(state),
    refusedMessages(state),
    scripts(state),
  ]);
}

const modes: Record<ApprovalMode, string> = {
  none: 'none (this run makes no changes)',
  open: 'open (names are not verified)',
  signed: 'signed (each name is verified by a key)',
};

function statusOf({ outcome, phase, paused, actedBefore, gate }: RunState): string {
  if (outcome) return labelOf(outcome.status);
  if (paused) return '**paused**';
  if (phase === 'blocked') return `**${phases.blocked}**`;
  if (phase !== 'waiting-for-approval') return phases[phase];
  if (gate?.continuesRun) return `**${phases[phase]}**; the plan is partly executed`;
  const before = actedBefore
    ? 'the run may have made changes before it was reset'
    : 'nothing has been changed';
  return `**${phases[phase]}**; ${before}`;
}

/** The headline is short, because a phone fits only about three of its words on a line. */
function headline(state: RunState): string {
  return `## ${safe(state.cluster, 80)}: ${statusOf(state)}`;
}

function overview(state: RunState): string {
  const { outcome } = state;
  return paragraphs(
    `### ${safe(headingOf(state), 240)}`,
    briefOf(state) || 'No decision yet.',
    outcome && outcomeText(outcome),
    state.steps.some((step) => step.state === 'running') &&
      'The **Pending Activities** tab shows what the running step is waiting for, under Heartbeat Details.',
    `Requested by ${safe(state.requester, 80)} at ${clock(state.startedAt)} UTC. Approvals: ${modes[state.approvals]}.`,
  );
}

function outcomeText({ evidence, reason }: Outcome): string {
  const facts = list(evidence.slice(0, 20).map(({ fact }) => safe(fact, 300)));
  return paragraphs(reason && `Reason: ${code(reason)}`, facts && 'Final observations:', facts);
}

/** One line per step. */
function shortPlan({ phase, plan: proposed }: RunState): string {
  if (phase !== 'waiting-for-approval' || !proposed) return '';
  const { steps: titles } = summaryOf(proposed);
  const lines = proposed.steps.slice(0, 16).map((step, index) => {
    const title = safe(titles[step.id] ?? step.sentence, 200);
    const warning = grantsTemporaryAdmin(step) ? 'temporarily grants cluster-admin' : 'cannot be rolled back';
    return `${index + 1}. ${title}${isDangerous(step) ? ` (**${warning}**)` : ''}`;
  });
  const left = proposed.steps.length - lines.length;
  return paragraphs(lines.join('\n'), left > 0 && `and ${left} more (see below).`);
}

function evidenceSection({ phase, verdict }: RunState): string {
  if (phase !== 'waiting-for-approval' || !verdict || verdict.evidence.length === 0) return '';
  const shown = verdict.evidence.slice(0, 16);
  const left = verdict.evidence.length - shown.length;
  return paragraphs(
    '### Findings',
    list(shown.map(({ fact, source }) => `${safe(fact, 300)} (${safe(source, 120)})`)),
    left > 0 && `and ${left} more. The \`state\` query returns the full list.`,
  );
}

function steps(state: RunState): string {
  // Before the first step starts, this table would only repeat the plan.
  if (state.steps.every((step) => step.state === 'pending')) return '';
  const rows = state.steps.map((step, index) => [
    String(index + 1),
    code(step.id),
    stateCell(step),
    span(step.startedAt, step.endedAt),
    safe(step.note ?? step.sentence, 400),
  ]);
  return paragraphs(
    '### Steps',
    table(['#', 'step', 'state', 'duration', 'details'], rows),
    abortLine(state),
  );
}

function abortLine(state: RunState): string {
  if (state.outcome || state.phase === 'waiting-for-approval') return '';
  if (!isAbortable(state))
    return 'The run has passed the point of no return: it can no longer be aborted and must be completed.';
  const means = state.pastPointOfNoReturn?.abortMeans;
  const stop = means === undefined ? 'To stop and roll back' : `To stop now, which means that ${means}`;
  if (mustSign(state, { kind: 'abort' }))
    return `${stop}, send a signed abort: ${code(`cpr abort ${copyableWord(state.cluster)} --reason '…'`)}.`;
  return `${stop}, paste ${code(abortPayload)} into ${menuFor('abort')}.`;
}

function stateCell({ state }: StepState): string {
  return state === 'running' || state === 'blocked' ? `**${state}**` : labelOf(state);
}

function plan(state: RunState): string {
  if (!state.plan) return '';
  const digest = state.digest === undefined ? '' : `, digest ${code(state.digest)}`;
  return paragraphs(
    `### Plan${digest}`,
    safe(state.plan.because, 800),
    planTable(state.plan, 'short'),
    diffBlock(state.plan),
    successCriteria(state.plan),
  );
}

/** The scripts have their own section, because their hashes can take up half of the size limit. */
function scripts(state: RunState): string {
  const listed = state.plan ? scriptList(state.plan) : '';
  return listed && paragraphs('### Scripts', listed);
}

function timeline(state: RunState): string {
  if (state.timeline.length === 0) return '';
  const shown = state.timeline.slice(-12);
  const rows = shown.map(({ at, text }) => [clock(at), safe(text, 240)]);
  return paragraphs('### Recent events', table(['UTC', 'event'], rows));
}

/** Temporal drops details larger than 15 kB, including its own envelope. */
const limit = 14_500;

function joinWithinLimit(sections: string[]): string {
  const kept: string[] = [];
  let size = 0;
  for (const section of sections.filter((one) => one !== '')) {
    size += new TextEncoder().encode(section).length + 2;
    if (size > limit)
      return [...kept, '_Truncated. For the rest, use `cpr watch` or the `state` query._'].join('\n\n');
    kept.push(section);
  }
  return kept.join('\n\n');
}
