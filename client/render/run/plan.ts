import {
  type ApprovalRequest,
  missingApprovals,
  type RecordedResponse,
} from '../../../domain/approvals/approval.ts';
import { diffLines, renderPlan, shortHashes } from '../../../domain/pages/plan-text.ts';
import { describeRepeatedRequest } from '../../../domain/pages/progress-text.ts';
import { grantsTemporaryAdmin, headingOf, isDangerous, summaryOf } from '../../../domain/pages/summaries.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { cut, formatDuration } from '../../../domain/text.ts';
import { joinNonEmpty, labeled, oneLine, PAGE_WIDTH, printable, wrap } from '../text.ts';
import { formatTime } from '../time.ts';
import { SHORT_DIGEST, type View } from '../view.ts';
import { INDENT, renderSteps, stepStart } from './steps.ts';

/** A one-screen summary for the approver; with `wide`, the full plan. Empty if there is no plan. */
export function renderPlanOf(state: RunState, view: View): string {
  const { plan } = state;
  if (!plan) return '';
  if (view.wide) return renderWidePlan(state);
  const { problem, plan: what, impact, success } = summaryOf(plan, state.outcome ? undefined : view.now);
  return [
    view.style.bold(oneLine(headingOf(state))),
    '',
    labeled('Problem', problem, view.style),
    labeled('Plan', what, view.style),
    labeled('Impact', impact, view.style),
    '',
    ...renderDiff(plan, view),
    renderSteps(state, view),
    ...legend(plan).map((line) => view.style.dim(line)),
    '',
    wrap(success),
  ].join('\n');
}

/** Long lines continue on the next one, because the difference may be at their end. */
function renderDiff(plan: Plan, { style }: Pick<View, 'style'>): string[] {
  const lines = diffLines(plan).map((line) => {
    const parts = line.match(new RegExp(`.{1,${PAGE_WIDTH - 4}}`, 'gu')) ?? [];
    const text = `  ${parts.join('\n    ')}`;
    if (line.startsWith('-')) return style.red(text);
    return line.startsWith('+') ? style.green(text) : text;
  });
  return lines.length === 0 ? [] : [...lines, ''];
}

/** Explains the `!` mark, and up to which step an abort rolls everything back. */
function legend(plan: Plan): string[] {
  const parts = [plan.steps.some(isDangerous) ? `! ${lowerFirst(dangerLabel(plan))}` : '', abortText(plan)];
  const text = joinNonEmpty(parts, '. ');
  return text === '' ? [] : [wrap(text, '   ', undefined, ' ')];
}

export function dangerLabel({ steps }: Pick<Plan, 'steps'>): string {
  return steps.some(grantsTemporaryAdmin)
    ? 'Irreversible, or temporarily grants cluster-admin'
    : 'Irreversible';
}

function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

export function abortText({ steps }: Plan): string {
  const noReturn = steps.findIndex(({ pointOfNoReturn }) => pointOfNoReturn);
  if (noReturn < 1) return '';
  const isFullyReversible = steps.slice(0, noReturn).every(({ undo }) => undo !== undefined);
  const changes = isFullyReversible ? 'all changes' : 'all other changes';
  return `Until step ${noReturn + 1} starts, an abort rolls back ${changes}.`;
}

/** The full details of the irreversible steps, shown before approval. */
export function renderDangerousSteps(state: RunState, { style }: Pick<View, 'style'>): string {
  const { plan, gate, digest = '' } = state;
  if (!plan) return '';
  const abort = state.pastPointOfNoReturn ? '' : abortText(plan);
  const repeated = describeRepeatedRequest(gate);
  return [
    style.bold(oneLine(`${headingOf(state)}, plan ${digest.slice(0, SHORT_DIGEST)}`)),
    '',
    ...(repeated ? [wrap(repeated), ''] : []),
    labeled('Plan', summaryOf(plan).plan, style),
    '',
    ...renderDiff(plan, { style }),
    renderIrreversible(state, { style }) || 'No step is irreversible.',
    ...(abort === '' ? [] : ['', abort]),
  ].join('\n');
}

/** Empty if every step is reversible. */
export function renderIrreversible({ plan }: RunState, { style }: Pick<View, 'style'>): string {
  const steps =
    plan?.steps.flatMap((step, index) => (isDangerous(step) ? renderStepDetails(step, index + 1) : [])) ?? [];
  return plan && steps.length > 0 ? [style.yellow(`${dangerLabel(plan)}:`), ...steps].join('\n') : '';
}

/** An irreversible step has affected the cluster even if its change is reverted later. */
export function undoLabel({ risk }: PlanStep): string {
  return risk === 'irreversible' ? 'reverted afterward' : 'rollback';
}

function renderStepDetails(step: PlanStep, number: number): string {
  const { sentence, changes, proof, undo } = step;
  const lines = [
    ...changes.flatMap(({ what, from, to }) => [what, `  ${from} → ${to}`]),
    ...(undo === undefined ? [] : [`${undoLabel(step)}: ${undo}`]),
    `verification: ${proof}`,
  ];
  return [
    wrap(sentence, INDENT, undefined, stepStart('!', number)),
    ...lines.map((line) => {
      const indent = `${INDENT}${line.startsWith('  ') ? '  ' : ''}`;
      return wrap(shortHashes(line), `${indent}  `, undefined, indent);
    }),
  ].join('\n');
}

function renderWidePlan({ plan, digest = '', verdict }: RunState): string {
  if (!plan) return '';
  const facts = (verdict?.evidence ?? []).map(({ fact, source }) =>
    wrap(`${fact} (${source})`, '    ', WIDE_PAGE, '  - '),
  );
  const found = facts.length === 0 ? [] : ['Evidence:', ...facts, ''];
  return [...found, renderPlan(plan, digest).trimEnd()].join('\n');
}

/** The width of `renderPlan`. */
const WIDE_PAGE = 100;

export function renderApprovalRequest(state: RunState, view: View): string {
  const { gate, cluster, digest = '' } = state;
  if (!gate) return '';
  const detailLinks: string[] = [];
  if (!view.wide) detailLinks.push(`  cpr status ${cluster} -o wide`);
  if (view.page !== undefined) detailLinks.push(`  ${view.page}`);
  if (detailLinks.length > 0) detailLinks.unshift(`Full details of plan ${digest.slice(0, SHORT_DIGEST)}:`);
  return [
    ...renderDrift(state, view),
    view.style.bold(
      wrap(
        `${describeMissingApprovals(gate)} until ${formatTime(gate.deadline, view.now)} (${timeLeft(gate, view.now)})`,
      ),
    ),
    ...gate.votes.map((response) => wrap(approvalLine(response), '    ', undefined, '  ')),
    `  cpr approve ${cluster}`,
    `  cpr reject ${cluster} --reason '…'`,
    ...detailLinks,
  ].join('\n');
}

export function describeMissingApprovals(request: ApprovalRequest): string {
  const missing = missingApprovals(request);
  const more = missing < request.votesNeeded ? 'more ' : '';
  const signed = request.mode === 'signed' ? 'signed ' : '';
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
  const withdrawn = withdrawnAt === undefined ? '' : ', later withdrawn';
  return `${pastTense[decision]} by ${who}${withdrawn}: ${reason}`;
}

/** Why earlier approvals no longer count, and how this plan differs from the previous one. */
export function renderDrift({ drifts, gate }: RunState, { wide }: View): string[] {
  const repeated = describeRepeatedRequest(gate);
  if (repeated) return [wrap(repeated), ''];
  const last = drifts?.at(-1);
  if (!last) return [];
  const head = wrap(`The plan has changed, so earlier approvals no longer count: ${last.why}`);
  const lines = wide ? last.lines.map((line) => cut(printable(line), PAGE_WIDTH)) : [];
  return [head, ...lines, ''];
}
