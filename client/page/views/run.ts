import { effectiveResponses } from '../../../domain/approvals/approval.ts';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { formatUtc } from '../../../domain/notifications/text.ts';
import { clock, paragraphs, safe } from '../../../domain/pages/markdown.ts';
import { driftBlock, evidenceTable, pausedText } from '../../../domain/pages/parts.ts';
import { diffBlock, planNotes, planTable, shortHashes } from '../../../domain/pages/plan-text.ts';
import { describeProgress, describeRepeatedRequest } from '../../../domain/pages/progress-text.ts';
import { approvalLink } from '../../../domain/pages/run-link.ts';
import { approvedBy, briefOf, endingOf } from '../../../domain/pages/run-summary.ts';
import { summaryOf, titleOf } from '../../../domain/pages/summaries.ts';
import { changesBeforeReset } from '../../../domain/run/outcome/run-effects.ts';
import type { RunState } from '../../../domain/run/run.ts';
import type { StatusRow } from '../../commands/status/health.ts';
import type { RunSummary } from '../../gateway.ts';
import { describeMissingApprovals, timeLeft } from '../../render/run/plan.ts';
import { type Decider, decisionForm } from './decision.ts';
import { fact } from './findings.ts';
import { lastingHealth, noWorkerNotice, overviewSection } from './health.ts';
import { type Content, type Html, html } from './html.ts';
import { folded, notice, statusBadge, statusOf, type View, withCode } from './layout.ts';
import { markdown } from './markdown.ts';
import { dangerousSteps, stepList } from './steps.ts';

export const RUN_REFRESH_MS = 2000;
/** The next run starts just after a run is superseded, unless its requester gives up. */
const SUCCESSOR_WAIT_MS = 60_000;

export interface RunDetails {
  state: RunState;
  /** Markdown. Only a closed run has it. */
  report?: string | undefined;
  pause: PauseReading;
  /** The run in the Temporal Web UI, if its address is known. */
  webUi: string | undefined;
  /** This run's path on the approval page. */
  path: string;
  /** The cluster's current health. Only an open run has it. */
  status?: StatusRow;
  noWorker?: boolean;
  /** The run that superseded this one. */
  successor?: RunSummary | undefined;
}

/**
 * Whatever needs the user's action comes first. Everything that an approval covers is above the approval
 * button, or in a section that can be expanded.
 */
export function runView(run: RunDetails, decider: Decider, now: number): View {
  const { state, report, webUi, noWorker, successor } = run;
  const { cluster, outcome } = state;
  const sections = [
    heading(run, decider, now),
    noWorker === true && noWorkerNotice({ workflows: false, clusters: [cluster] }),
    outcome ? endedSections(run, now) : [pauseNotice(run), openSections(run, decider, now)],
    webUi !== undefined &&
      html`<p id="web-ui"><a id="web-ui-link" href="${webUi}">Open this run in Temporal</a></p>`,
  ];
  const awaitsSuccessor =
    outcome?.status === 'superseded' && !successor && now - Date.parse(outcome.endedAt) < SUCCESSOR_WAIT_MS;
  const isLive = report === undefined || awaitsSuccessor || noWorker;
  return {
    title: `${cluster}: ${statusOf(state).text}`,
    sections,
    refreshMs: isLive ? RUN_REFRESH_MS : undefined,
  };
}

function heading({ state, status }: RunDetails, { mayDecide }: Decider, now: number): Html {
  const { cluster, runbook, node = cluster, phase, outcome } = state;
  const hasFault = !outcome && (status?.health === 'critical' || status?.health === 'warning');
  return html`<section id="heading">
    <h1><a id="cluster-link" href="${approvalLink('', { cluster })}">${cluster}</a></h1>
    <p id="status">${hasFault && lastingHealth(status, now)} ${statusBadge(state)}</p>
    <p class="row quiet">
      <span>${runbook}${node !== cluster && ` for ${node}`}</span>
      ${mayDecide && phase === 'waiting-for-approval' && html`<a id="to-steps" href="#steps">Steps and decision</a>`}
    </p>
  </section>`;
}

function openSections(
  { state, status, noWorker = false }: RunDetails,
  decider: Decider,
  now: number,
): Content {
  const { phase, plan } = state;
  const isStalled = state.storedAt !== undefined;
  const [form, steps] = [!isStalled && decisionForm(state, decider), stepList(state, now)];
  const grid =
    status?.look?.overview &&
    overviewSection(status.look, now, {
      isOutdated: noWorker || status.health === 'unknown',
      isCompact: true,
    });
  const more = [planDetails(state), evidence(state)];
  if (phase === 'waiting-for-approval' && plan)
    return [
      changedPlan(state),
      summary(state),
      grid,
      steps,
      dangerousSteps(plan, status?.outage === undefined ? 'warning' : 'critical', now),
      approvals(state, now),
      form,
      more,
    ];
  if (state.blocked) return [failedStep(state), form, steps, grid, summary(state), more];
  return [stalledAt(state), steps, form, grid, summary(state), more];
}

function stalledAt(state: RunState): Content {
  if (state.storedAt === undefined) return undefined;
  return html`<section id="progress" class="panel">
    <dl class="facts">
      ${fact('Progress', describeProgress(state))} ${fact('Approved by', approvedBy(state))}
    </dl>
  </section>`;
}

function endedSections({ state, report, path, successor }: RunDetails, now: number): Content {
  // The report's first section is the summary.
  const rest = report?.slice(report.indexOf('\n## ') + 1);
  return [
    successor &&
      notice(
        'successor',
        'active',
        html`<p>
          Superseded by <a id="successor-link" href="${approvalLink('', successor)}">${successor.runbook}</a>.
        </p>`,
      ),
    html`<section id="summary" class="brief panel">
      <h2>Report</h2>
      ${markdown(paragraphs(endingOf(state), briefOf(state)))}
    </section>`,
    rest !== undefined && [
      folded('report', 'Full report', markdown(rest)),
      html`<p id="download"><a id="download-link" href="${path}/report.md">Download the report</a></p>`,
    ],
    state.finalCheck && overviewSection(state.finalCheck, now, { isFinal: true }),
    stepList(state, now),
  ];
}

function summary({ plan, verdict, phase }: RunState): Html {
  if (!plan) return html`<p id="summary">${verdict?.because ?? 'There is no plan yet.'}</p>`;
  // While the run is waiting for approval, the impact is shown directly above the buttons instead.
  const { problem, plan: planned, impact } = summaryOf(plan);
  return html`<section id="summary" class="panel">
    <dl class="facts">
      ${fact('Cause', problem)} ${fact('Plan', planned)}
      ${phase !== 'waiting-for-approval' && fact('Impact', impact)}
    </dl>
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

function changedPlan({ drifts, actedBefore, gate }: RunState): Content {
  const drift = drifts?.at(-1);
  const repeated = describeRepeatedRequest(gate);
  return [
    repeated && notice('asked-again', 'warning', repeated),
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
      <p>${withCode(advice)}</p>`,
  );
}

/**
 * A run detects a pause only before its next change, so this also uses the pause itself to tell the approver
 * earlier.
 */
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
    markdown(
      paragraphs(safe(plan.because, 1_000), planTable(plan, 'short'), diffBlock(plan), planNotes(plan)),
    ),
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
