import { plain } from '../../../domain/pages/markdown.ts';
import { sentenceCase } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { startOfFault, type StatusRow } from '../../commands/status/health.ts';
import type { MissingWorkers } from '../../gateway.ts';
import { describeNoWorker } from '../../render/no-worker.ts';
import {
  cellsOf,
  certificateFigure,
  type Checked,
  columns,
  databaseFigure,
  type Figure,
  quorumFigure,
  toneFrom,
  unknownFigure,
} from '../../render/overview.ts';
import { formatAge, withLocalTimes } from '../../render/time.ts';
import { type Content, type Html, html } from './html.ts';
import { badge, notice, withCode } from './layout.ts';

export function healthBadge({ health, outage }: StatusRow): Html {
  return outage === undefined ? badge(health, sentenceCase(health)) : badge('outage', outage);
}

/** The badge, with how long the fault has lasted. */
export function lastingHealth(row: StatusRow, now: number): Html {
  const since = startOfFault(row);
  return html`<span class="lasting"
    >${healthBadge(row)} ${since !== undefined && `for ${formatAge(since, now)}`}</span
  >`;
}

/** Formats a sentence from the diagnosis, with local times and inline code. */
export function prose(text: string, now: number): Content {
  return withCode(plain(withLocalTimes(text, now), 1000));
}

export function noWorkerNotice(missing: MissingWorkers): Content {
  const text = describeNoWorker(missing);
  return (
    text &&
    notice(
      'no-worker',
      'critical',
      html`<h2>${text.what}</h2>
        <p>${withCode(text.next)}</p>`,
    )
  );
}

export const incompleteNotice = notice(
  'missing',
  'warning',
  'Temporal did not answer every request, so this page is incomplete.',
);

type Check = Checked & Pick<HealthCheckResult, 'backups' | 'duringRun'>;

/**
 * Set `isFinal` for the check at the end of a run. `isOutdated` removes the green color, which would suggest
 * that a component is healthy now. With `isCompact`, the quorum is the only figure that a phone shows.
 */
export function overviewSection(
  check: Check,
  now: number,
  { isFinal = false, isOutdated = false, isCompact = false } = {},
): Html {
  const more = isFinal ? [] : [databaseFigure(check), certificateFigure(check), backupFigure(check, now)];
  return html`<section id="overview" class="side panel ${isOutdated && 'outdated'} ${isCompact && 'compact'}">
    <div class="row">
      <h2>${isFinal ? 'After this run' : 'Masters'}</h2>
      <small
        >${isOutdated ? 'Last seen' : 'Checked'} ${formatAge(check.at, now)}
        ago${check.duringRun && ', during the run'}</small
      >
    </div>
    ${grid(check)}
    <dl class="figures">${[quorumFigure(check.overview), ...more].map(figure)}</dl>
  </section>`;
}

function grid({ overview }: Checked): Html {
  if (!overview?.masters.length)
    return html`<p class="quiet">This check has no details about the masters.</p>`;
  const rows = overview.masters.map(
    (master) =>
      html`<tr>
        <th scope="row">${master.name}</th>
        ${cellsOf(master).map(({ text, tone }) => html`<td><span class="cell ${tone}">${text}</span></td>`)}
      </tr>`,
  );
  return html`<table class="grid">
    <thead>
      <tr>
        <th scope="col"><span class="unseen">Master</span></th>
        ${columns.map(({ name }) => html`<th scope="col">${name}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows}
    </tbody>
  </table>`;
}

function figure({ name, value, detail, tone, usage }: Figure): Html {
  return html`<div class="${tone}">
    <dt>${name}</dt>
    <dd>
      <strong>${value}</strong> <small>${detail}</small>
      ${usage !== undefined && html`<progress aria-hidden="true" value="${usage.toFixed(3)}"></progress>`}
    </dd>
  </div>`;
}

function backupFigure(check: Check, now: number): Figure {
  const name = 'Last tested backup';
  if (!check.backups) return unknownFigure(name, 'no storage, or not readable');
  const { newest, tested, unusable } = check.backups;
  const untested = newest === undefined || newest === tested ? '' : `untested: ${formatAge(newest, now)} ago`;
  const detail = unusable ? 'the newest is unusable' : untested;
  if (tested === undefined) return { name, value: 'None', detail, tone: 'warning' };
  return { name, value: `${formatAge(tested, now)} ago`, detail, tone: toneFrom(check, /^Backup/) };
}
