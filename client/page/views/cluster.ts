import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { describeDuringRun } from '../../../domain/diagnosis/during-run.ts';
import type { Check } from '../../../domain/diagnosis/overview/checks.ts';
import { describeProgress } from '../../../domain/pages/progress-text.ts';
import { approvalLink } from '../../../domain/pages/run-link.ts';
import { formatDuration, sentenceCase } from '../../../domain/text.ts';
import { labelOfRun } from '../../commands/runs/show-runs.ts';
import type { StatusRow } from '../../commands/status/health.ts';
import { describeSchedule } from '../../commands/status/render-cluster.ts';
import { pausedBy } from '../../commands/status/render.ts';
import type { RunSummary } from '../../gateway.ts';
import { formatAge } from '../../render/time.ts';
import { fact, findingSections } from './findings.ts';
import { incompleteNotice, lastingHealth, noWorkerNotice, overviewSection, prose } from './health.ts';
import { type Content, type Html, html } from './html.ts';
import { folded, notice, statusOf, type View, withCode } from './layout.ts';

const REFRESH_MS = 5000;
const SHOWN_RUNS = 10;

export interface ClusterDetails {
  row: StatusRow;
  /** Newest first. Undefined if they could not be listed. */
  runs: RunSummary[] | undefined;
  isIncomplete: boolean;
}

export function clusterView({ row, runs, isIncomplete }: ClusterDetails, now: number): View {
  const { cluster, health, outage, headline, look, noWorker = false } = row;
  const sections = [
    html`<section id="heading">
      <h1>${cluster}</h1>
      <p id="status">
        ${lastingHealth(row, now)} ${health === 'unknown' && html`<span>${prose(headline, now)}</span>`}
      </p>
    </section>`,
    noWorker && noWorkerNotice({ workflows: false, clusters: [cluster] }),
    isIncomplete && incompleteNotice,
    pauseNotice(row),
    openRun(row),
    duringRunNotice(row),
    look && findingSections(look, row, now),
    look && overviewSection(look, now, { isOutdated: noWorker || health === 'unknown' }),
    (look !== undefined || !isIncomplete) && healthCheck(row, now),
    runs && recentRuns(runs, now),
  ];
  return { title: `${cluster}: ${outage ?? health}`, sections, refreshMs: REFRESH_MS };
}

function duringRunNotice({ look }: StatusRow): Content {
  return look?.duringRun && notice('during-run', 'warning', describeDuringRun(look.duringRun));
}

function pauseNotice({ brake }: StatusRow): Content {
  if (brake.state === 'off') return undefined;
  // Do not show why the state is unreadable, because the reason can contain host names.
  const text = brake.state === 'unknown' ? 'The pause state could not be read.' : pausedBy(brake);
  return notice(
    'paused',
    'warning',
    html`<h2>Recoveries are paused</h2>
      <p>${text}</p>`,
  );
}

function openRun({ run, storedState, state = storedState, noWorker }: StatusRow): Content {
  if (run?.status !== 'RUNNING') return undefined;
  if (!state) {
    const next = noWorker ? '' : ' If this lasts, restart its service, or run `cpr worker`.';
    return notice(
      'error',
      'warning',
      html`<h2>${run.runbook} is open</h2>
        <p>No worker is responding. No progress is lost.${withCode(next)}</p>`,
    );
  }
  const { tone, text } = statusOf(state);
  const action = state.phase === 'waiting-for-approval' ? 'Review the plan' : 'Open the run';
  return notice(
    'open-run',
    tone,
    html`<div class="row">
      <div>
        <h2>${text}</h2>
        <p>${run.runbook}. ${describeProgress(state)}</p>
      </div>
      <a id="open-run-link" class="button" href="${approvalLink('', run)}">${action}</a>
    </div>`,
  );
}

function healthCheck(row: StatusRow, now: number): Html {
  const { cluster, look } = row;
  const { checks = [], findings = [] } = look ?? {};
  const named = (wanted: Check['status']) =>
    checks.filter(({ status }) => status === wanted).map(({ name }) => name);
  const notes = findings.filter((one) => one.severity === 'info' && isCause(one));
  const results = { pass: 'Passed', fail: 'Failed', unknown: 'Unknown' };
  const all = checks.map(({ name, status, reason }) =>
    fact(name, reason ? `${results[status]}: ${reason}` : results[status]),
  );
  return html`<section id="checks" class="panel">
    <h2>Last health check</h2>
    <dl class="facts">
      ${!look && fact('Result', withCode(`None yet. Run \`cpr diagnose ${cluster}\` to check now.`))}
      ${checks.length > 0 && fact('Result', `${named('pass').length} of ${checks.length} checks passed.`)}
      ${fact('Failed', named('fail').join(', '))} ${fact('Unknown', named('unknown').join(', '))}
      ${notes.map(({ sentence }) => fact('Note', prose(sentence, now)))}
      ${fact('Schedule', withCode(describeSchedule(row)))}
    </dl>
    ${all.length > 0 && folded('all-checks', 'All checks', html`<dl class="facts">${all}</dl>`)}
  </section>`;
}

function recentRuns(runs: RunSummary[], now: number): Html {
  const items = runs.slice(0, SHOWN_RUNS).map((run) => {
    const { runId, runbook, startedAt, closedAt } = run;
    const took = closedAt && `, took ${formatDuration(Number(closedAt) - Number(startedAt))}`;
    return html`<li>
      <a id="run-${runId}" href="${approvalLink('', run)}">${runbook}</a>
      <span>${sentenceCase(labelOfRun(run))}</span>
      <small>${formatAge(startedAt, now)} ago${took}</small>
    </li>`;
  });
  return html`<section id="runs" class="panel">
    <h2>Recent runs</h2>
    ${
      items.length > 0
        ? html`<ul class="runs">
            ${items}
          </ul>`
        : html`<p class="quiet">None within Temporal's retention period.</p>`
    }
  </section>`;
}
