import { renderPlan, shortHashes } from '../../domain/pages/plan-text.ts';
import { grantsTemporaryAdmin, headingOf, isDangerous, summaryOf } from '../../domain/pages/summaries.ts';
import type { Plan, PlanStep } from '../../domain/run/plan.ts';
import type { RunState } from '../../domain/run/run.ts';
import { labeled } from './labeled.ts';
import { INDENT, renderSteps, stepStart } from './steps.ts';
import { joinNonEmpty, oneLine, wrap } from './text.ts';
import { SHORT_DIGEST, type View } from './view.ts';

/** A one-screen summary for the approver; with `wide`, the full plan. Empty if there is no plan. */
export function renderPlanOf(state: RunState, view: View): string {
  const { plan } = state;
  if (!plan) return '';
  if (view.wide) return renderWidePlan(state);
  const { problem, plan: what, impact, success } = summaryOf(plan);
  return [
    view.style.bold(oneLine(headingOf(state))),
    '',
    labeled('Problem', problem, view.style),
    labeled('Plan', what, view.style),
    labeled('Impact', impact, view.style),
    '',
    renderSteps(state, view),
    ...legend(plan).map((line) => view.style.dim(line)),
    '',
    wrap(success),
  ].join('\n');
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
  return `Until step ${noReturn + 1} starts, an abort rolls back all ${isFullyReversible ? '' : 'other '}changes.`;
}

/** The full details of the irreversible steps, shown before approval. */
export function renderDangerousSteps(state: RunState, { style }: Pick<View, 'style'>): string {
  const { plan, digest = '' } = state;
  if (!plan) return '';
  const dangerous = plan.steps.flatMap((step, index) =>
    isDangerous(step) ? [renderStepDetails(step, index + 1)] : [],
  );
  const abort = abortText(plan);
  return [
    style.bold(oneLine(`${headingOf(state)}, plan ${digest.slice(0, SHORT_DIGEST)}`)),
    '',
    labeled('Plan', summaryOf(plan).plan, style),
    '',
    ...(dangerous.length > 0
      ? [style.yellow(`${dangerLabel(plan)}:`), ...dangerous]
      : ['No step is irreversible.']),
    ...(abort === '' ? [] : ['', abort]),
  ].join('\n');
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
