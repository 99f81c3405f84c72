import { diffBlock, shortHashes } from '../../../domain/pages/plan-text.ts';
import { isDangerous, summaryOf } from '../../../domain/pages/summaries.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { RunState, StepState } from '../../../domain/run/run.ts';
import { abortText, dangerLabel, undoLabel } from '../../render/run/plan.ts';
import { stepDuration, titleOfStep, waitingLines } from '../../render/run/steps.ts';
import { type Content, type Html, html } from './html.ts';
import { folded, notice, type Tone } from './layout.ts';
import { markdown } from './markdown.ts';

/**
 * Shows the impact and each irreversible step. The exact changes, which `cpr approve` prints before it
 * prompts, are in a collapsed section.
 */
export function dangerousSteps(plan: Plan, tone: Tone, now: number): Html {
  const { impact } = summaryOf(plan, now);
  const impactText = impact !== '' && html`<p><strong>Impact.</strong> ${impact}</p>`;
  const steps = plan.steps.flatMap((step, index) => (isDangerous(step) ? { step, number: index + 1 } : []));
  if (steps.length === 0)
    return html`<section id="dangerous" class="panel">
      ${impactText} ${markdown(diffBlock(plan))}
      <p>No step is irreversible. ${abortText(plan)}</p>
    </section>`;
  const abort = abortText(plan);
  return notice('dangerous', tone, [
    html`<h2>${dangerLabel(plan)}</h2>`,
    steps.map(
      ({ step, number }) => html`<p><strong>Step ${number}.</strong> ${shortHashes(step.sentence)}</p>`,
    ),
    impactText,
    abort !== '' && html`<p>${abort}</p>`,
    folded(
      'exact-changes',
      'Exact changes',
      steps.map(({ step, number }) => stepDetails(step, number)),
    ),
  ]);
}

function stepDetails(step: PlanStep, number: number): Html {
  const { changes, undo } = step;
  return html`<h3>Step ${number}</h3>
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
  const heading = hasStarted ? `${done} of ${steps.length} steps done` : 'Steps';
  return html`<section id="steps" class="panel">
    <h2>${heading}</h2>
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
    <small>${step.state === 'blocked' ? 'failed' : stepDuration(step, now, state)}</small>
  </li>`;
}
