import type { Gate } from '../people/gate.ts';
import { beforeReset } from '../run/run-effects.ts';
import type { RunState, TimelineEntry } from '../run/run.ts';
import { code, duration, list, paragraphs, safe, span, table } from './markdown.ts';
import { driftBlock, evidenceTable, modeSentence, pausedText, votesTable } from './parts.ts';
import { planNotes, planTable } from './plan-text.ts';
import { briefOf, endingOf, titleOf } from './run-summary.ts';

/**
 * The incident report: what was wrong, how we know, what was done and who approved it, how long it took, and what to watch. Made
 * from the state of the run, so it is available at any time.
 */
export function renderReport(state: RunState): string {
  const text = paragraphs(
    summary(state),
    state.lost && paragraphs('## What was lost', list(state.lost.map((line) => safe(line, 800)))),
    facts(state),
    found(state),
    planned(state),
    overtaken(state),
    approvals(state),
    done(state),
    refusals(state),
    remains(state),
    timeline(state.timeline),
  );
  return `${text}\n`;
}

function summary(state: RunState): string {
  const text = paragraphs(endingOf(state), briefOf(state), ...toKnow(state));
  return paragraphs(`# ${titleOf(state)}`, text.split('\n').map(folded).join('\n'));
}

/** Wraps text for a terminal. No line may begin with what Markdown takes for a list or a heading. */
function folded(text: string): string {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const isMark = /^([-+#=]+|\d+[.)])$/.test(word);
    if (line !== '' && !isMark && line.length + 1 + word.length > 80) {
      lines.push(line);
      line = text.startsWith('- ') ? `  ${word}` : word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line].join('\n');
}

/** What must not be missed by somebody who reads only the beginning. */
function toKnow({ outcome, paused, actedBefore }: RunState): (string | false | undefined)[] {
  return [
    actedBefore && `**This run was reset, or asked again after it had begun.** ${beforeReset}`,
    paused && !outcome && `**The brake is on.** ${pausedText(paused)}`,
  ];
}

function facts(state: RunState): string {
  const { outcome } = state;
  const rows = [
    [
      'outcome',
      outcome ? [outcome.status, ...(outcome.reason ? [code(outcome.reason)] : [])].join(', ') : state.phase,
    ],
    ...(state.node === undefined ? [] : [['node', safe(state.node)]]),
    ['asked for by', safe(state.requester)],
    ['began', safe(state.startedAt)],
    [
      'ended',
      outcome ? `${safe(outcome.endedAt)} (after ${span(state.startedAt, outcome.endedAt)})` : 'not yet',
    ],
    ['plan', state.digest === undefined ? 'none' : code(state.digest)],
  ];
  return paragraphs('## Run', table(['', ''], rows));
}

function found(state: RunState): string {
  const { verdict } = state;
  if (!verdict) return '';
  return paragraphs('## What was found', safe(verdict.because, 1_000), evidenceTable(verdict.evidence));
}

function planned(state: RunState): string {
  if (!state.plan) return '';
  return paragraphs('## Plan', safe(state.plan.because, 1_000), planTable(state.plan), planNotes(state.plan));
}

function approvals(state: RunState): string {
  const votes = state.outcome?.votes ?? state.gate?.votes ?? [];
  if (!state.gate && votes.length === 0) return '';
  const mode = modeSentence[state.gate?.mode ?? state.approvals];
  return paragraphs(
    '## Approvals',
    mode,
    state.gate && gateLine(state.gate),
    votes.length > 0 && votesTable(votes),
  );
}

function gateLine({ id, opened, deadline, votesNeeded }: Gate): string {
  return `Last gate: ${code(id)}, opened ${safe(opened)}, deadline ${safe(deadline)}, ${votesNeeded} needed.`;
}

function overtaken({ drifts = [] }: RunState): string {
  if (drifts.length === 0) return '';
  const each = drifts.flatMap((drift) => [
    `Gate ${code(drift.gate)} became void at ${safe(drift.at)}: ${safe(drift.why, 1_000)}`,
    driftBlock(drift),
  ]);
  return paragraphs('## Plans that were overtaken', ...each);
}

function done(state: RunState): string {
  const begun = state.steps.filter((step) => step.startedAt !== undefined);
  if (begun.length === 0) return '';
  const rows = begun.map((step) => [
    code(step.id),
    step.state,
    safe(step.startedAt ?? ''),
    span(step.startedAt, step.endedAt),
    safe(step.note ?? step.sentence, 800),
  ]);
  const { status, evidence = [] } = state.outcome ?? {};
  const isProved = status === 'healed' || status === 'owed';
  return paragraphs(
    '## What was done',
    table(['step', 'state', 'began', 'took', 'what'], rows),
    phaseTimes(state),
    isProved && paragraphs('## Proof', list(evidence.map(({ fact }) => safe(fact)))),
  );
}

function phaseTimes(state: RunState): string {
  const first = state.steps.find((step) => step.startedAt !== undefined)?.startedAt;
  const looks = state.plan?.steps.filter(({ changes }) => changes.length === 0).map(({ id }) => id) ?? [];
  const acted = tookMs(state.steps);
  const looking = tookMs(state.steps.filter(({ id }) => looks.includes(id)));
  const parts = [
    ['until the first step (looking, and waiting for approval)', span(state.startedAt, first)],
    ['in steps', duration(acted)],
    ['in all', span(state.startedAt, state.outcome?.endedAt)],
    ['in steps that only wait and look', looking > 0 ? duration(looking) : ''],
  ].filter(([, took]) => took !== '');
  return `Time: ${parts.map(([what, took]) => `${what} ${took}`).join('; ')}.`;
}

function tookMs(steps: RunState['steps']): number {
  return steps.reduce(
    (sum, { startedAt, endedAt }) => sum + (Date.parse(endedAt ?? '') - Date.parse(startedAt ?? '') || 0),
    0,
  );
}

function refusals(state: RunState): string {
  if (state.refusedCount === 0) return '';
  const left = state.refusedCount - state.refused.length;
  const rows = state.refused.map(({ at, what, by, why }) => [
    safe(at),
    safe(what, 80),
    safe(by, 80),
    safe(why),
  ]);
  return paragraphs(
    '## What did not count, and why',
    table(['at', 'what', 'by', 'why'], rows),
    left > 0 && `${left} earlier ones are not kept.`,
  );
}

function remains(state: RunState): string {
  if (!state.plan || !state.steps.some((step) => step.startedAt !== undefined)) return '';
  const isHealed = state.outcome?.status === 'healed';
  const left = state.plan.residualRisk.filter((risk) => !(isHealed && risk.startsWith('Until ')));
  const risks = list(left.map((risk) => safe(risk, 800)));
  const stays = list((state.kept ?? []).map((one) => safe(one, 800)));
  const text = paragraphs(risks, stays && 'What stays on purpose:', stays);
  return text && paragraphs('## What remains', text);
}

function timeline(entries: TimelineEntry[]): string {
  if (entries.length === 0) return '';
  const rows = entries.map(({ at, text }) => [safe(at, 40), safe(text, 600)]);
  return paragraphs('## Timeline', table(['UTC', 'what'], rows));
}
