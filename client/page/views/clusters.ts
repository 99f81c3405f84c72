import { labelOf } from '../../../domain/pages/labels.ts';
import { clock, plain } from '../../../domain/pages/markdown.ts';
import { approvalLink } from '../../../domain/pages/run-link.ts';
import { needsPerson, type StatusRow, worstFirst } from '../../commands/status/health.ts';
import { plural } from '../../render/text.ts';
import { formatRelative, withLocalTimes } from '../../render/time.ts';
import { type Content, type Html, html } from './html.ts';
import { badge, notice, statusBadge, type View } from './layout.ts';

const PAGE_SIZE = 50;
const REFRESH_MS = 10_000;

export interface ClusterList {
  /** Worst first. */
  rows: StatusRow[];
  isIncomplete: boolean;
  /** When Temporal was read, in epoch milliseconds. */
  at: number;
}

const filters = new Map<string, (row: StatusRow) => boolean>([
  ['waiting', needsPerson],
  ...worstFirst.map((health) => [health, (row: StatusRow) => row.health === health] as const),
]);

/** `query` has `q` (part of a name or cause), `show` (a filter) and `page`. */
export function clustersView({ rows, isIncomplete, at }: ClusterList, query: URLSearchParams): View {
  const q = query.get('q')?.trim() ?? '';
  const show = query.get('show') ?? '';
  const found = rows.filter(({ cluster, headline }) =>
    `${cluster} ${headline}`.toLowerCase().includes(q.toLowerCase()),
  );
  const shown = found
    .filter(filters.get(show) ?? (() => true))
    // The link to prod-1 must not bury it under prod-10 to prod-199.
    .sort((one, other) => Number(other.cluster === q) - Number(one.cluster === q));
  const pages = Math.max(1, Math.ceil(shown.length / PAGE_SIZE));
  const page = Math.min(pages, Math.max(1, Math.trunc(Number(query.get('page'))) || 1));
  const items = shown.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => item(row, at));
  const sections = [
    html`<section id="search">
      <h1>Clusters</h1>
      <form role="search" action="/" class="row">
        <input
          name="q"
          type="search"
          value="${q}"
          aria-label="Name or cause"
          placeholder="Name or cause"
          autocapitalize="none"
          spellcheck="false"
        />
        <button>Search</button>
      </form>
    </section>`,
    isIncomplete &&
      notice('missing', 'warning', 'Temporal did not answer every request, so this list is incomplete.'),
    filterLinks(found, q, show),
    html`<ul id="clusters" class="clusters">
      ${items.length > 0 ? items : html`<li>No cluster matches. <a href="/">Show all</a>.</li>`}
    </ul>`,
    pages > 1 && pageLinks({ q, show }, page, pages),
    html`<p id="updated" class="quiet">
      ${plural(shown.length, 'cluster')}, worst first, as of ${clock(new Date(at).toISOString())} UTC.
    </p>`,
  ];
  return { title: 'Clusters', sections, refreshMs: REFRESH_MS };
}

function filterLinks(rows: StatusRow[], q: string, current: string): Html {
  const link = (show: string, count: number) =>
    html`<a id="show-${show}" href="${addressOf({ q, show })}" aria-current="${String(show === current)}"
      >${count} ${show === 'waiting' ? 'waiting for a person' : show || 'in all'}</a
    >`;
  const links = [...filters].map(([show, matches]) => {
    const { length } = rows.filter(matches);
    return length > 0 && link(show, length);
  });
  return html`<nav id="filters" class="filters" aria-label="Filters">${link('', rows.length)}${links}</nav>`;
}

function pageLinks(search: Record<string, string>, page: number, pages: number): Html {
  const link = (text: string, to: number) =>
    to < 1 || to > pages
      ? html`<span></span>`
      : html`<a id="page-${text}" href="${addressOf({ ...search, page: String(to) })}">${text}</a>`;
  return html`<nav id="pages" class="pages" aria-label="Pages">
    ${link('Previous', page - 1)}<span>Page ${page} of ${pages}</span>${link('Next', page + 1)}
  </nav>`;
}

function addressOf(parameters: Record<string, string>): string {
  return `/?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== '')).toString()}`;
}

function item(row: StatusRow, now: number): Html {
  const { cluster, health, headline, look, brake } = row;
  const facts = [
    look && `Checked ${formatRelative(look.at, now)}`,
    row.schedule?.paused === true && 'health checks are paused',
    brake.state !== 'off' && 'recoveries are paused',
  ].filter((fact) => typeof fact === 'string');
  const reason = row.run?.status === 'RUNNING' ? undefined : look?.notProposed;
  return html`<li>
    <div class="row">
      <h2>${cluster}</h2>
      ${badge(health, health)}
    </div>
    ${headline !== '' && html`<p>${plain(withLocalTimes(headline, now))}</p>`}
    ${reason !== undefined && html`<p class="quiet">No recovery proposed: ${plain(withLocalTimes(reason, now))}</p>`}
    ${facts.length > 0 && html`<p class="quiet">${facts.join(' · ')}</p>`} ${runLine(row)}
  </li>`;
}

function runLine({ cluster, run, state }: StatusRow): Content {
  if (!run) return undefined;
  const link = (text: Content) =>
    html`<a id="run-${cluster}" class="run" href="${approvalLink('', run)}"
      >${text}<span class="unseen"> in ${cluster}</span></a
    >`;
  if (run.status !== 'RUNNING')
    return link(`Last recovery: ${labelOf(state?.outcome?.status ?? run.status.toLowerCase())}`);
  return link([run.runbook, ' ', state ? statusBadge(state) : badge('unknown', 'No worker is responding')]);
}
