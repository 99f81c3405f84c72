import {
  type ApprovalRequest,
  missingApprovals,
  type RecordedResponse,
} from '../../domain/approvals/approval.ts';
import type { RunState } from '../../domain/run/run.ts';
import { cut, formatDuration } from '../../domain/text.ts';
import { PAGE_WIDTH, printable, wrap } from './text.ts';
import { formatTime } from './time.ts';
import { SHORT_DIGEST, type View } from './view.ts';

export function renderApprovalRequest(state: RunState, view: View): string {
  const { gate, cluster, digest = '' } = state;
  if (!gate) return '';
  const detailLinks = [
    ...(view.wide ? [] : [`  cpr status ${cluster} -o wide`]),
    ...(view.page === undefined ? [] : [`  ${view.page}`]),
  ];
  return [
    ...renderDrift(state, view),
    view.style.bold(
      wrap(
        `${describeMissingApprovals(gate)} until ${formatTime(gate.deadline, view.now)} (${timeLeft(gate, view.now)})`,
      ),
    ),
    ...gate.votes.map((vote) => wrap(approvalLine(vote), '    ', undefined, '  ')),
    `  cpr approve ${cluster}`,
    `  cpr reject ${cluster} --reason '…'`,
    ...(detailLinks.length === 0
      ? []
      : [`Full details of plan ${digest.slice(0, SHORT_DIGEST)}:`, ...detailLinks]),
  ].join('\n');
}

export function describeMissingApprovals(gate: ApprovalRequest): string {
  const missing = missingApprovals(gate);
  const more = missing < gate.votesNeeded ? 'more ' : '';
  const signed = gate.mode === 'signed' ? 'signed ' : '';
  return `Waiting for ${missing} ${more}${signed}${missing === 1 ? 'approval' : 'approvals'}`;
}

/** Omits seconds unless less than two minutes remain. */
export function timeLeft({ deadline }: ApprovalRequest, now: number): string {
  const left = Date.parse(deadline) - now;
  return formatDuration(left < 120_000 ? left : left - (left % 60_000));
}

const pastTense = { approve: 'Approved', reject: 'Rejected', withdraw: 'Withdrawn' };

function approvalLine({ decision, by, proof, reason, withdrawnAt }: RecordedResponse): string {
  const who = proof ? `${by} (${proof.key})` : `${by} (not signed)`;
  return `${pastTense[decision]} by ${who}${withdrawnAt === undefined ? '' : ', later withdrawn'}: ${reason}`;
}

/** How this plan differs from the previous one. */
function renderDrift({ drifts }: RunState, { wide }: View): string[] {
  const last = drifts?.at(-1);
  if (!last) return [];
  const head = wrap(`The plan has changed, so earlier approvals no longer count: ${last.why}`);
  const lines = wide ? last.lines.map((line) => cut(printable(line), PAGE_WIDTH)) : [];
  return [head, ...lines, ''];
}
