import { labelOf } from '../../../domain/pages/labels.ts';
import { clock } from '../../../domain/pages/markdown.ts';
import { approvalLink } from '../../../domain/pages/run-link.ts';
import {
  needsPerson,
  problemOf,
  startOfFault,
  type StatusRow,
  worstFirst,
} from '../../commands/status/health.ts';
import { quorumFigure } from '../../render/overview.ts';
import { plural } from '../../render/text.ts';
import { formatAge } from '../../render/time.ts';
import { healthBadge, incompleteNotice, noWorkerNotice, prose } from './health.ts';
import { type Content, type Html, html } from './html.ts';
import { badge, statusBadge, type View } from './layout.ts';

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
  ['outage', ({ outage }) => outage !== undefined],
  ['waiting', needsPerson],
  ...worstFirst.map((health) => [health, (row: StatusRow) => row.health === health] as const),
]);

const filterNames: Record<string, string> = {
  '': 'in all',
  outage: 'with an outage',
  waiting: 'waiting for a person',
};

/** `query` has `q` (part of a name or cause), `show` (a filter) and `page`. */
export function clustersView({ rows, isIncomplete, at }: ClusterList, query: URLSearchParams): View {
  const q = query.get('q')?.trim() ?? '';
  const show = query.get('show') ?? '';
  const found = rows.filter((row) =>
    `${row.cluster} ${problemOf(row)}`.toLowerCase().includes(q.toLowerCase()),
  );
  const shown = found
    .filter(filters.get(show) ?? (() => true))
    // List an exact match first, so that prod-1 is not lost among prod-10 to prod-199.
    .sort((one, other) => Number(other.cluster === q) - Number(one.cluster === q));
  const pages = Math.max(1, Math.ceil(shown.length / PAGE_SIZE));
  const page = Math.min(pages, Math.max(1, Math.trunc(Number(query.get('page'))) || 1));
  const items = shown.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => item(row, at));
  const unserved = rows.filter(({ noWorker }) => noWorker).map(({ cluster }) => cluster);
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
        <input type="hidden" name="show" value="" />
        <button>Search</button>
      </form>
    </section>`,
    unserved.length > 0 && noWorkerNotice({ workflows: unserved.length === rows.length, clusters: unserved }),
    isIncomplete && incompleteNotice,
    filterLinks(found, q, show),
    items.length > 0
      ? table(items)
      : html`<p id="clusters" class="panel">No cluster matches. <a href="/">Show all</a>.</p>`,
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
      >${count} ${filterNames[show] ?? show}</a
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

/** Keeps an empty `show`, because a name alone leads to that cluster's page. */
function addressOf(parameters: Record<string, string>): string {
  const kept = Object.entries(parameters).filter(([name, value]) => value !== '' || name === 'show');
  return `/?${new URLSearchParams(kept).toString()}`;
}

function table(items: Html[]): Html {
  const names = ['Cluster', 'State', 'For', 'Cause', 'etcd', 'Recovery', 'Checked'];
  return html`<table id="clusters" class="clusters">
    <thead>
      <tr>
        ${names.map((name) => html`<th scope="col">${name}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${items}
    </tbody>
  </table>`;
}

function item(row: StatusRow, now: number): Html {
  const { cluster, health, headline, look, brake, schedule } = row;
  const since = startOfFault(row);
  const quorum = health === 'unknown' ? undefined : look?.overview?.quorum;
  const notes = [
    duringRunNote(row),
    schedule?.paused === true && html`<small>Health checks are paused</small>`,
    brake.state !== 'off' && html`<small>Recoveries are paused</small>`,
  ];
  const cells = Object.entries({
    state: healthBadge(row),
    since: since && formatAge(since, now),
    cause: [prose(headline, now), notes],
    members:
      quorum &&
      html`<span class="${quorumFigure(look?.overview).tone}">${quorum.healthy}/${quorum.voters}</span>`,
    recovery: runLink(row),
    checked: look && `${formatAge(look.at, now)} ago`,
  });
  return html`<tr>
    <th scope="row"><a id="cluster-${cluster}" href="${approvalLink('', { cluster })}">${cluster}</a></th>
    ${cells.map(([name, content]) => html`<td class="${name}">${content}</td>`)}
  </tr>`;
}

function duringRunNote({ look }: StatusRow): Content {
  return look?.duringRun && html`<small>Seen during ${look.duringRun}</small>`;
}

function runLink({ cluster, run, storedState, state = storedState }: StatusRow): Content {
  if (!run) return undefined;
  const open = state ? statusBadge(state) : badge('unknown', 'Open, not responding');
  const closed = `Last recovery: ${labelOf(state?.outcome?.status ?? run.status.toLowerCase())}`;
  return html`<a id="run-${cluster}" href="${approvalLink('', run)}"
    >${run.status === 'RUNNING' ? open : closed}<span class="unseen"> in ${cluster}</span></a
  >`;
}
