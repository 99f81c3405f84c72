import { type ApprovalRequest, missingApprovals } from '../approvals/approval.ts';
import { indented } from '../approvals/input.ts';
import { mustSign, payloadFor } from '../approvals/validate-command.ts';
import { approvalPayload } from '../approvals/validate-response.ts';
import { changesBeforeReset } from '../run/outcome/run-effects.ts';
import type { BlockedStep, RunState } from '../run/run.ts';
import { shellWord } from '../shell.ts';
import { withPeriod } from '../text.ts';
import { block, clock, code, paragraphs, safe } from './markdown.ts';
import { driftBlock, pausedText, responsesTable } from './parts.ts';
import { describeRepeatedRequest } from './progress-text.ts';

/** Explains what a run is waiting for and exactly what to send. */
export function waitingSections(state: RunState): string[] {
  if (state.outcome) return [];
  return [paused(state), pendingInput(state), drift(state)];
}

function pendingInput(state: RunState): string {
  if (state.blocked) return blocked(state, state.blocked);
  return state.phase === 'waiting-for-approval' && state.gate ? approvalSection(state, state.gate) : '';
}

function paused({ paused: pause, cluster }: RunState): string {
  if (!pause) return '';
  const resumeCommand = code(`cpr resume ${copyableWord(cluster)} --reason '…'`);
  const pauseWorkflow = code(`brake/${cluster}`);
  const howToResume = pause.assumed
    ? 'The run continues automatically once cpr confirms that recoveries are not paused.'
    : `To resume, see the workflow ${pauseWorkflow} or run ${resumeCommand}.`;
  return paragraphs(
    '### Recoveries are paused',
    `${withPeriod(pausedText(pause))} No new change starts until recoveries are resumed. ${howToResume}`,
  );
}

/** The only filled button in the Web UI is Request Cancellation, so always name the menu. */
export function menuFor(message: string): string {
  return `**More Actions → Send an Update → ${message}**`;
}

/** The Web UI loads the details only once. */
export const reloadHint = 'Reload this page afterward: it does not update by itself.';

export function jsonBlock(json: string): string {
  return block(indented(json), 'json');
}

function approvalSection({ cluster, actedBefore }: RunState, open: ApprovalRequest): string {
  const { id, deadline, votesNeeded, votes } = open;
  const missing = missingApprovals(open);
  const approvals = missing === 1 ? 'approval' : 'approvals';
  const consequence = actedBefore ? `more is changed. ${changesBeforeReset}` : 'is changed.';
  const requirement = `The plan needs ${missing} more ${approvals} (${votesNeeded} required, request ${code(id)}) by ${clock(deadline)} UTC on ${deadline.slice(0, 10)}.`;
  const otherwise = open.continuesRun ? '' : ` Otherwise the run ends and nothing ${consequence}`;
  const repeated = describeRepeatedRequest(open);
  const ways = open.mode === 'signed' ? signedInstructions(cluster, open) : openInstructions(cluster, open);
  const given = votes.length > 0 && responsesTable(votes.slice(-6));
  return paragraphs(
    '### Approval',
    repeated && safe(repeated, 800),
    ...ways,
    `${requirement}${otherwise}`,
    given,
  );
}

function openInstructions(cluster: string, open: ApprovalRequest): string[] {
  const command = code(`cpr approve ${copyableWord(cluster)}`);
  return [
    `To approve the plan, paste this into ${menuFor('vote')} and replace each \`<…>\`:`,
    jsonBlock(approvalPayload(open)),
    `${reloadHint} The decision can also be \`reject\` or \`withdraw\`. In a terminal, run ${command}.`,
  ];
}

function signedInstructions(cluster: string, open: ApprovalRequest): string[] {
  const approve = `cpr approve ${copyableWord(cluster)}`;
  const printCommand = code(`${approve} --print --from -`);
  return [
    `Approvals must be signed. Use the approval page if your notification links to one, or run ${code(approve)}.`,
    `If the machine with your key cannot reach Temporal, run ${printCommand} there and give it this JSON. Paste its output into ${menuFor('vote')}.`,
    jsonBlock(approvalPayload(open)),
    `${reloadHint} \`cpr reject\` and \`cpr withdraw\` work the same way.`,
  ];
}

function blocked(state: RunState, step: BlockedStep): string {
  const choices = step.choices.map((choice) => code(choice)).join(' or ');
  return paragraphs(
    `### Step ${code(step.stepId)} failed at ${clock(step.since)} UTC`,
    `${code(step.errorType)}: ${safe(step.error, 800)}`,
    safe(step.advice, 800),
    step.skipMeans !== undefined && `${code('skip')} means: ${safe(step.skipMeans, 600)}`,
    `Your options are ${choices}. To decide, paste this into ${menuFor('resolveStep')} and replace each \`<…>\`:`,
    jsonBlock(payloadFor(state, { kind: 'resolveStep', action: 'retry' })),
    [reloadHint, ...signedChoices(state, step)].join(' '),
    'Or in a terminal:',
    block(
      step.choices
        .map((choice) => `cpr resolve ${copyableWord(state.cluster)} ${choice} --reason '…'`)
        .join('\n'),
    ),
  );
}

function signedChoices(state: RunState, { choices }: BlockedStep): string[] {
  const signed = choices.filter((action) => mustSign(state, { kind: 'resolveStep', action }));
  if (signed.length === 0) return [];
  const names = signed.map((choice) => code(choice)).join(' and ');
  return [
    `Only \`retry\` works without a signature; ${names} must be signed. Use \`cpr resolve … --print\` to get signed input to paste.`,
  ];
}

/** Shows a diff, so that readers of the previous plan do not have to reread the whole plan. */
function drift({ drifts, gate: open, phase }: RunState): string {
  const last = drifts?.at(-1);
  if (!last || !open || phase !== 'waiting-for-approval') return '';
  return paragraphs(
    `### Changes since approval request ${code(last.gate)}`,
    `Earlier approvals no longer count: ${safe(last.why, 600)}`,
    driftBlock(last, 24),
  );
}

/** What a code span, a fenced block or a chat message would alter. Single spaces are kept. */
const alteredWhenShown = /[`|\s\p{C}]/u;

/**
 * Quotes a word of a command that people copy from a page or a message. If the page would alter the word, and with it
 * the quoting, the word is written with the escapes of `$'…'`.
 */
export function copyableWord(text: string): string {
  if (!alteredWhenShown.test(text.replaceAll(/(?<! ) /g, ''))) return shellWord(text);
  const bytes = encodeURIComponent(text.toWellFormed()).replaceAll("'", '%27');
  return `$'${bytes.replaceAll('%', String.raw`\x`)}'`;
}
