import { effectiveResponses } from '../../../domain/approvals/approval.ts';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { formatUtc } from '../../../domain/notifications/text.ts';
import { clock, paragraphs, safe } from '../../../domain/pages/markdown.ts';
import { driftBlock, evidenceTable, pausedText } from '../../../domain/pages/parts.ts';
import { planNotes, planTable, shortHashes } from '../../../domain/pages/plan-text.ts';
import { briefOf, endingOf } from '../../../domain/pages/run-summary.ts';
import { summaryOf, titleOf } from '../../../domain/pages/summaries.ts';
import { changesBeforeReset } from '../../../domain/run/run-effects.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { describeMissingApprovals, timeLeft } from '../../render/approval-request.ts';
import { type Decider, decisionForm } from './decision.ts';
import { type Content, type Html, html } from './html.ts';
import { notice, type View } from './layout.ts';
import { markdown } from './markdown.ts';
import { statusBadge, statusOf } from './status.ts';
import { dangerousSteps, stepList } from './steps.ts';

export const RUN_REFRESH_MS = 2000;

export interface RunDetails {
  state: RunState;
  /** Markdown. Only a closed run has it. */
  report?: string | undefined;
  pause: PauseReading;
  /** The run in the Temporal Web UI, if its address is known. */
  webUi: string | undefined;
  /** This run's path on the approval page. */
  path: string;
}

/** What the reader must act on comes first, and everything that an approval covers is above its button or one tap away. */
export function runView(run: RunDetails, decider: Decider, now: number): View {
  const { state, report, webUi } = run;
  const node = state.node !== undefined && state.node !== state.cluster && ` for ${state.node}`;
  const sections = [
    html`<section id="heading">
      <h1>${state.cluster}</h1>
      <p class="quiet">${state.runbook}${node}</p>
      <p id="status">${statusBadge(state)}</p>
    </section>`,
    state.outcome ? endedSections(run, now) : [pauseNotice(run), openSections(state, decider, now)],
    webUi !== undefined &&
      html`<p id="web-ui"><a id="web-ui-link" href="${webUi}">Open this run in Temporal</a></p>`,
  ];
  const title = `${state.cluster}: ${statusOf(state).text}`;
  return { title, sections, refreshMs: report === undefined ? RUN_REFRESH_MS : undefined };
}

function openSections(state: RunState, decider: Decider, now: number): Content {
  const { phase, plan } = state;
  const [form, steps] = [decisionForm(state, decider), stepList(state, now)];
  const more = [planDetails(state), evidence(state)];
  if (phase === 'waiting-for-approval' && plan)
    return [
      changedPlan(state),
      summary(state),
      dangerousSteps(plan),
      approvals(state, now),
      form,
      steps,
      more,
    ];
  if (state.blocked) return [failedStep(state), form, steps, summary(state), more];
  return [steps, form, summary(state), more];
}

function endedSections({ state, report, path }: RunDetails, now: number): Content {
  // The report's first section is the summary.
  const rest = report?.slice(report.indexOf('\n## ') + 1);
  return [
    html`<section id="summary" class="brief">
      <h2>Report</h2>
      ${markdown(paragraphs(endingOf(state), briefOf(state)))}
    </section>`,
    rest !== undefined && [
      folded('report', 'Full report', markdown(rest)),
      html`<p id="download"><a id="download-link" href="${path}/report.md">Download the report</a></p>`,
    ],
    stepList(state, now),
  ];
}

function summary({ plan, verdict }: RunState): Html {
  if (!plan) return html`<p id="summary">${verdict?.because ?? 'There is no plan yet.'}</p>`;
  const { problem, plan: planned, impact } = summaryOf(plan);
  const parts = Object.entries({ Cause: problem, Plan: planned, Impact: impact });
  return html`<section id="summary">
    ${parts.map(
      ([name, text]) =>
        text !== '' &&
        html`<h2>${name}</h2>
          <p>${text}</p>`,
    )}
  </section>`;
}

function approvals({ gate }: RunState, now: number): Content {
  if (!gate) return undefined;
  const given = effectiveResponses(gate).map(
    ({ by, proof, at, reason }) =>
      html`<p>
        Approved by <strong>${by}</strong> (${proof ? 'signed' : 'not signed'}) at ${clock(at)} UTC: ${reason}
      </p>`,
  );
  return html`<section id="approvals">
    <h2>${describeMissingApprovals(gate)}</h2>
    <p class="quiet">${timeLeft(gate, now)} left, until ${formatUtc(gate.deadline)}.</p>
    ${given}
  </section>`;
}

function changedPlan({ drifts, actedBefore }: RunState): Content {
  const drift = drifts?.at(-1);
  return [
    actedBefore && notice('acted-before', 'warning', changesBeforeReset),
    drift &&
      notice('changed', 'warning', [
        html`<h2>The plan has changed</h2>
          <p>Earlier approvals no longer count: ${shortHashes(drift.why)}</p>`,
        folded('differences', 'Differences', markdown(driftBlock(drift))),
      ]),
  ];
}

function failedStep({ blocked, plan }: RunState): Content {
  if (!blocked) return undefined;
  const { stepId, error, errorType, advice, since } = blocked;
  return notice(
    'failure',
    'critical',
    html`<h2>Failed at ${clock(since)} UTC: ${plan ? titleOf(plan, stepId) : stepId}</h2>
      <p>${error} (<code>${errorType}</code>)</p>
      <p>${advice.replaceAll('`', '')}</p>`,
  );
}

/** A run notices a pause only before a change, but an approver should know of it earlier. */
function pauseNotice({ state, pause }: RunDetails): Content {
  const paused = state.paused ?? (pause.state === 'on' ? pause.brake : undefined);
  if (!paused) return undefined;
  const effect = 'No change starts until recoveries are resumed.';
  return notice('paused', 'warning', markdown(paragraphs(pausedText(paused), effect)));
}

function planDetails({ plan, digest = '' }: RunState): Content {
  if (!plan) return undefined;
  const risks = plan.residualRisk.map((risk) => html`<li>${risk}</li>`);
  return folded('plan', 'Full plan', [
    markdown(paragraphs(safe(plan.because, 1_000), planTable(plan, 'short'), planNotes(plan))),
    risks.length > 0 &&
      html`<p>Residual risks:</p>
        <ul>
          ${risks}
        </ul>`,
    html`<p>Digest <code>${digest}</code></p>`,
  ]);
}

function evidence({ verdict }: RunState): Content {
  const table = evidenceTable(verdict?.evidence ?? []);
  return table !== '' && folded('evidence', 'Evidence', markdown(table));
}

function folded(id: string, name: string, content: Content): Html {
  return html`<details id="${id}">
    <summary id="${id}-summary">${name}</summary>
    ${content}
  </details>`;
}
