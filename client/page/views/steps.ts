import { shortHashes } from '../../../domain/pages/plan-text.ts';
import { isDangerous } from '../../../domain/pages/summaries.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { RunState, StepState } from '../../../domain/run/run.ts';
import { abortText, dangerLabel, undoLabel } from '../../render/plan.ts';
import { stepDuration, titleOfStep, waitingLines } from '../../render/steps.ts';
import { type Content, type Html, html } from './html.ts';
import { notice } from './layout.ts';

/** What `cpr approve` shows before it asks: each irreversible step in full. */
export function dangerousSteps(plan: Plan): Html {
  const steps = plan.steps.map((step, index) => isDangerous(step) && stepDetails(step, index + 1));
  if (!steps.some(Boolean)) return html`<p id="dangerous">No step is irreversible. ${abortText(plan)}</p>`;
  const abort = abortText(plan);
  return notice('dangerous', 'warning', [
    html`<h2>${dangerLabel(plan)}</h2>`,
    steps,
    abort !== '' && html`<p>${abort}</p>`,
  ]);
}

function stepDetails(step: PlanStep, number: number): Html {
  const { sentence, changes, undo } = step;
  return html`<p><strong>Step ${number}.</strong> ${shortHashes(sentence)}</p>
    <ul class="changes">
      ${changes.map(({ what, from, to }) => html`<li>${shortHashes(`${what}: ${from} → ${to}`)}</li>`)}
      ${undo !== undefined && html`<li>${undoLabel(step)}: ${shortHashes(undo)}</li>`}
    </ul>`;
}

const finished: StepState['state'][] = ['done', 'already-so', 'skipped'];

const stateNames: Record<StepState['state'], string> = {
  pending: 'not started',
  running: 'running',
  done: 'done',
  'already-so': 'done',
  blocked: 'failed',
  skipped: 'not done',
  undone: 'not done',
};

export function stepList(state: RunState, now: number): Content {
  const { steps, outcome } = state;
  if (steps.length === 0) return undefined;
  const done = steps.filter((step) => finished.includes(step.state)).length;
  const hasStarted = steps.some((step) => step.state !== 'pending');
  return html`<section id="steps">
    <h2>${hasStarted ? `${done} of ${steps.length} steps done` : 'Steps'}</h2>
    ${hasStarted && !outcome && html`<progress aria-label="Steps done" max="${steps.length}" value="${done}"></progress>`}
    <ol class="steps">
      ${steps.map((step) => stepItem(state, step, outcome ? Date.parse(outcome.endedAt) : now))}
    </ol>
  </section>`;
}

function stepItem(state: RunState, step: StepState, now: number): Html {
  const planned = state.plan?.steps.find(({ id }) => id === step.id);
  const isAhead = step.state === 'pending' && planned !== undefined && isDangerous(planned);
  const notes = step.state === 'running' ? [step.note, ...waitingLines(step)] : [];
  return html`<li class="${step.state}">
    <span>
      ${titleOfStep(state, step)}<span class="unseen">, ${stateNames[step.state]}</span>
      ${isAhead && html`<small class="caution">${dangerLabel({ steps: [planned] })}</small>`}
      ${notes.map((note) => note !== undefined && html`<small>${note}</small>`)}
    </span>
    <small>${step.state === 'blocked' ? 'failed' : stepDuration(step, now)}</small>
  </li>`;
}
