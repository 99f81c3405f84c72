import { type ApprovalRequest, missingApprovals } from '../approvals/approval.ts';
import { mustSign, payloadFor } from '../approvals/validate-command.ts';
import { approvalPayload } from '../approvals/validate-response.ts';
import { changesBeforeReset } from '../run/run-effects.ts';
import type { BlockedStep, RunState } from '../run/run.ts';
import { block, clock, code, paragraphs, safe } from './markdown.ts';
import { driftBlock, pausedText, responsesTable } from './parts.ts';

/** Explains what a run is waiting for and exactly what to send. */
export function waitingSections(state: RunState): string[] {
  if (state.outcome) return [];
  return [paused(state), pendingInput(state), drift(state)];
}

function pendingInput(state: RunState): string {
  if (state.blocked) return blocked(state, state.blocked);
  return state.phase === 'waiting-for-approval' && state.gate ? gate(state, state.gate) : '';
}

function paused({ paused: brake, cluster }: RunState): string {
  if (!brake) return '';
  const howToResume = brake.assumed
    ? 'The run continues automatically once cpr confirms that recoveries are not paused.'
    : `To resume, see the workflow ${code(`brake/${cluster}`)} or run ${code(`cpr resume ${shellWord(cluster)} --reason '…'`)}.`;
  return paragraphs(
    '### Recoveries are paused',
    `${pausedText(brake)}. No new change starts until recoveries are resumed. ${howToResume}`,
  );
}

const submitHint =
  'If Submit appears to do nothing in the update dialog, click it again: the first click only formats the JSON.';

/** One field per line, because the Web UI truncates long lines and they cannot then be copied. */
function jsonBlock(json: string): string {
  return block(JSON.stringify(JSON.parse(json), null, 2).replaceAll('`', String.raw`\u0060`), 'json');
}

function gate({ cluster, actedBefore }: RunState, open: ApprovalRequest): string {
  const { id, deadline, votesNeeded, votes } = open;
  const missing = missingApprovals(open);
  const requirement = `The plan below needs ${missing} more ${missing === 1 ? 'approval' : 'approvals'} (${votesNeeded} required, request ${code(id)}) by ${clock(deadline)} UTC on ${deadline.slice(0, 10)}. Otherwise the run ends and nothing ${actedBefore ? `more is changed. ${changesBeforeReset}` : 'is changed.'}`;
  const ways = open.mode === 'signed' ? signedInstructions(cluster, open) : openInstructions(cluster, open);
  const given = votes.length > 0 && responsesTable(votes.slice(-6));
  return paragraphs('### Waiting for approval', requirement, given, ...ways);
}

function openInstructions(cluster: string, open: ApprovalRequest): string[] {
  return [
    'To approve from this page, choose **Send a Signal** (or **Send an Update**) with the name `vote` and this input. Fill in your name and a reason:',
    jsonBlock(approvalPayload(open)),
    `To reject the plan, use \`"decision":"reject"\`. To withdraw an approval, use \`"decision":"withdraw"\`. ${submitHint}`,
    'Or in a terminal:',
    block(`cpr approve ${shellWord(cluster)}`),
  ];
}

function signedInstructions(cluster: string, open: ApprovalRequest): string[] {
  const name = shellWord(cluster);
  return [
    'Approvals must be signed. Run one of these commands on a machine that has your key. With `--print`, the signed approval is printed instead of sent:',
    block(`cpr approve ${name}\ncpr approve ${name} --print`),
    `Paste the \`--print\` output into **Send an Update** (or **Send a Signal**) with the name \`vote\`. If the machine with your key cannot reach Temporal, save the following JSON to a file there and run \`cpr approve ${name} --print --from <file>\`:`,
    jsonBlock(approvalPayload(open)),
    `\`cpr reject\` and \`cpr withdraw\` work the same way. ${submitHint}`,
  ];
}

function blocked(state: RunState, step: BlockedStep): string {
  const choices = step.choices.map((choice) => code(choice)).join(' or ');
  return paragraphs(
    `### Step ${code(step.stepId)} failed at ${clock(step.since)} UTC`,
    `${code(step.errorType)}: ${safe(step.error, 800)}`,
    safe(step.advice, 800),
    step.skipMeans !== undefined && `${code('skip')} means: ${safe(step.skipMeans, 600)}`,
    `Your options are ${choices}. To decide from this page, choose **Send a Signal** (or **Send an Update**) with the name \`resolveStep\` and this input:`,
    jsonBlock(payloadFor(state, { kind: 'resolveStep', action: 'retry' })),
    [...signedChoices(state, step), submitHint].join(' '),
    'Or in a terminal:',
    block(
      step.choices
        .map((choice) => `cpr resolve ${shellWord(state.cluster)} ${choice} --reason '…'`)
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

/** Quotes the text if the shell requires it, because users paste these commands. */
export function shellWord(text: string): string {
  return /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll(/['`\n\r]/g, '')}'`;
}
