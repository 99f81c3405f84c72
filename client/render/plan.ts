import { renderPlan, shortHashes } from '../../domain/pages/plan-text.ts';
import { headingOf, isDangerous, lendsAdmin, summaryOf } from '../../domain/pages/summaries.ts';
import type { Plan, PlanStep } from '../../domain/run/plan.ts';
import type { RunState } from '../../domain/run/run.ts';
import { labelled } from './labelled.ts';
import { INDENT, renderSteps, stepStart } from './steps.ts';
import { oneLine, wrap } from './text.ts';
import { SHORT_DIGEST, type View } from './view.ts';

/** Everything needed to decide on the plan, on one screen; with `wide` every detail. Empty if there is no plan. */
export function renderPlanOf(state: RunState, view: View): string {
  const { plan } = state;
  if (!plan) return '';
  if (view.wide) return renderWidePlan(state);
  const { problem, plan: what, impact, success } = summaryOf(plan);
  return [
    view.style.bold(oneLine(headingOf(state))),
    '',
    labelled('Problem', problem, view.style),
    labelled('Plan', what, view.style),
    labelled('Impact', impact, view.style),
    '',
    renderSteps(state, view),
    ...legend(plan).map((line) => view.style.dim(line)),
    '',
    wrap(success),
  ].join('\n');
}

/** What the mark `!` means, and until when an abort undoes everything. */
function legend(plan: Plan): string[] {
  const parts = [plan.steps.some(isDangerous) ? `! ${lowerFirst(graveText(plan))}` : '', abortText(plan)];
  const text = parts.filter((part) => part !== '').join('. ');
  return text === '' ? [] : [wrap(text, '   ', undefined, ' ')];
}

function graveText({ steps }: Plan): string {
  return steps.some(lendsAdmin) ? 'Cannot be undone, or lends cluster-admin' : 'Cannot be undone';
}

function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

function abortText({ steps }: Plan): string {
  const noReturn = steps.findIndex(({ pointOfNoReturn }) => pointOfNoReturn);
  if (noReturn < 1) return '';
  const isWhole = steps.slice(0, noReturn).every(({ undo }) => undo !== undefined);
  return `Until step ${noReturn + 1} begins, an abort puts everything ${isWhole ? '' : 'else '}back.`;
}

/** Every detail of the steps that cannot be undone, to be read before the plan is approved. */
export function renderGrave(state: RunState, { style }: Pick<View, 'style'>): string {
  const { plan, digest = '' } = state;
  if (!plan) return '';
  const grave = plan.steps.flatMap((step, index) => (isDangerous(step) ? [inFull(step, index + 1)] : []));
  const abort = abortText(plan);
  return [
    style.bold(oneLine(`${headingOf(state)}, plan ${digest.slice(0, SHORT_DIGEST)}`)),
    '',
    labelled('Plan', summaryOf(plan).plan, style),
    '',
    ...(grave.length > 0 ? [style.yellow(`${graveText(plan)}:`), ...grave] : ['No step is irreversible.']),
    ...(abort === '' ? [] : ['', abort]),
  ].join('\n');
}

function inFull({ sentence, changes, proof, risk, undo }: PlanStep, number: number): string {
  const lines = [
    ...changes.flatMap(({ what, from, to }) => [what, `  ${from} → ${to}`]),
    // Even if its change is taken back later, an irreversible step has had its effect on the cluster.
    ...(undo === undefined ? [] : [`${risk === 'irreversible' ? 'put back afterwards' : 'undo'}: ${undo}`]),
    `proof: ${proof}`,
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
  const found = facts.length === 0 ? [] : ['What was found:', ...facts, ''];
  return [...found, renderPlan(plan, digest).trimEnd()].join('\n');
}

/** The width of `renderPlan`. */
const WIDE_PAGE = 100;
