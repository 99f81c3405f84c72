import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { severityOf } from '../../../domain/diagnosis/since.ts';
import { labelOf } from '../../../domain/pages/labels.ts';
import { currentStepOf } from '../../../domain/pages/progress-text.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import type { RunSummary } from '../../gateway.ts';
import { describeBackups } from '../../render/backups.ts';
import { paint } from '../../render/overview.ts';
import { currentActivity } from '../../render/run/run.ts';
import { joinNonEmpty, PAGE_WIDTH, plural, WIDE, wrap, wrapKeepingCode } from '../../render/text.ts';
import { formatAge, formatRelative, formatTime, withLocalTimes } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { isLeftBroken, needsPerson, problemOf, startOfFault, type StatusRow, worstFirst } from './health.ts';

const NO_CLUSTERS = 'No clusters found: no open recoveries, scheduled checks or inventory entries.';

/** The cluster name comes last, so that a long name does not shift the other columns. */
const head = columns('STATE', 'SINCE', 'LAST CHECK');

/** More clusters than this do not fit on a screen. */
const MAX_UNABRIDGED = 25;
const MAX_PER_CAUSE = 5;

/** Lists each cluster with its cause and pending action. The summary comes last so that it stays on screen. */
export function renderFleet(rows: readonly StatusRow[], view: View): string {
  if (rows.length === 0) return NO_CLUSTERS;
  const left = view.wide || rows.length <= MAX_UNABRIDGED ? [] : repetitions(rows);
  const hidden = new Set(left.flat());
  const shown = rows.filter((row) => !hidden.has(row));
  return joinNonEmpty([renderRows(shown, view), describeHidden(left), summary(rows)], '\n\n');
}

function renderRows(rows: readonly StatusRow[], view: View): string {
  return rows.length === 0 ? '' : [`${head}CLUSTER`, ...rows.map((row) => renderRow(row, view))].join('\n');
}

/**
 * Returns the groups of rows to hide: healthy clusters, and all but the first few clusters with each cause. A
 * cluster with an open recovery or a pause is never hidden.
 */
function repetitions(rows: readonly StatusRow[]): StatusRow[][] {
  const idle = rows.filter(
    ({ run, brake, schedule }) => run?.status !== 'RUNNING' && brake.state === 'off' && !schedule?.paused,
  );
  return [...Map.groupBy(idle, ({ health, headline }) => `${health} ${headline}`).values()]
    .map((same) => (same[0]!.health === 'healthy' ? same : same.slice(MAX_PER_CAUSE)))
    .filter((same) => same.length > 0);
}

function describeHidden(groups: StatusRow[][]): string {
  const lines = groups.map((same) => {
    const { health, headline } = same[0]!;
    const cause = headline && `: ${headline}`;
    return wrap(`${same.length} ${health}${cause}`, '    ', PAGE_WIDTH, '  ');
  });
  return lines.length === 0 ? '' : ['Not shown (`cpr status -o wide` lists all):', ...lines].join('\n');
}

function columns(state: string, since: string, lastCheck: string): string {
  return `${state.padEnd(10)}${since.padEnd(8)}${lastCheck.padEnd(12)}`;
}

function renderRow(row: StatusRow, view: View): string {
  const { cluster, health, headline, look } = row;
  const ages = [startOfFault(row), look?.at].map((at) =>
    at === undefined ? undefined : formatAge(at, view.now),
  );
  const first = columns(health, ages[0] ?? '-', ages[1] === undefined ? '-' : `${ages[1]} ago`);
  const indent = ' '.repeat(head.length);
  const width = view.wide ? WIDE : PAGE_WIDTH;
  const [title, ...details] = [
    headline === '' ? cluster : `${cluster}: ${withLocalTimes(problemOf(row), view.now)}`,
    ...detailsOf(row, view),
  ];
  const text = [
    wrapKeepingCode(title, indent, width, first),
    ...details.map((detail) => wrapKeepingCode(detail, `${indent}  `, width)),
  ].join('\n');
  return `${paint(health, health, view.style)}${text.slice(health.length)}`;
}

function whyNoRecovery({
  cluster,
  findings,
  notProposed,
}: NonNullable<StatusRow['look']>): string | undefined {
  if (severityOf({ findings }) === 'healthy' || chooseRunbook(findings)) return notProposed;
  return `no runbook applies. \`cpr diagnose ${cluster}\` shows what to do.`;
}

function detailsOf(row: StatusRow, view: View): string[] {
  const { cluster, run, brake, schedule, look } = row;
  const details = [run ? describeRun(row, run, view) : '', pausedBy(brake)];
  if (look?.backups?.newest !== undefined) details.push(describeBackups(look.backups, view.now));
  if (schedule?.paused) details.push(`Health checks paused: ${schedule.note}`);
  const why = view.wide && look && whyNoRecovery(look);
  if (why) details.push(`No recovery proposed: ${withLocalTimes(why, view.now)}`);
  if (view.wide && !schedule) details.push(`No scheduled check: \`cpr schedule set ${cluster}\``);
  return details.filter((detail) => detail !== '');
}

export function pausedBy(pauseReading: PauseReading): string {
  switch (pauseReading.state) {
    case 'off':
      return '';
    case 'on':
      return `Paused by ${pauseReading.brake.by}: ${pauseReading.brake.reason}`;
    case 'pending':
      return 'Paused (not yet confirmed)';
    case 'unknown':
      return `Treated as paused: ${pauseReading.because}`;
  }
}

function describeRun(row: StatusRow, run: RunSummary, view: View): string {
  const { cluster, storedState, state = storedState } = row;
  const isOpen = run.status === 'RUNNING';
  const action = isLeftBroken(row)
    ? `Not repaired (${labelOf(state!.outcome!.status)}): \`cpr status ${cluster}\``
    : '';
  if (!view.wide) return isOpen ? describeOpenRun(cluster, state, view) : action;
  const from = state ? ` for ${state.node ?? cluster}, requested by ${state.requester}` : '';
  const now = isOpen ? describeOpenRun(cluster, state, view) : action || describeClosedRun(run, state);
  return `${now} (${run.runbook}${from}, ${formatRelative(run.startedAt, view.now)})`;
}

function describeOpenRun(cluster: string, state: RunState | undefined, view: View): string {
  if (!state) return 'Recovery open; no worker is responding';
  if (state.storedAt !== undefined)
    return `Stalled at ${currentStepOf(state) ?? 'the start'}; no worker is responding`;
  if (state.blocked) return `Step failed: \`cpr status ${cluster}\``;
  if (state.gate && state.phase === 'waiting-for-approval') {
    const until = view.wide ? ` until ${formatTime(state.gate.deadline, view.now)}` : '';
    return `Needs approval${until}: \`cpr approve ${cluster}\``;
  }
  return `Recovering: ${currentActivity(state, view.now)}`;
}

function describeClosedRun({ status }: RunSummary, state: RunState | undefined): string {
  return `Last recovery: ${labelOf(state?.outcome?.status ?? status.toLowerCase())}`;
}

/** "50 clusters: 2 critical, 1 unknown, 47 healthy. 1 needs your action." */
function summary(rows: readonly StatusRow[]): string {
  const counts = worstFirst.flatMap((health) => {
    const { length } = rows.filter((row) => row.health === health);
    return length === 0 ? [] : `${length} ${health}`;
  });
  const waiting = rows.filter(needsPerson).length;
  const forPerson = waiting === 0 ? '' : ` ${waiting} ${waiting === 1 ? 'needs' : 'need'} your action.`;
  const hasUnchecked = rows.some(({ look, schedule }) => !look && !schedule);
  const hint = hasUnchecked ? '\nTo schedule health checks: `cpr schedule set --all`' : '';
  return `${plural(rows.length, 'cluster')}: ${counts.join(', ')}.${forPerson}${hint}`;
}
