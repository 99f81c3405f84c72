import { quorumOf, toleranceOf } from '../../domain/cluster/topology.ts';
import type { Part, PartState } from '../../domain/diagnosis/causes/part-states.ts';
import { type MasterOverview, type Overview, usageOf } from '../../domain/diagnosis/overview/overview.ts';
import { type Severity, severityOf } from '../../domain/diagnosis/since.ts';
import { cutMiddle, sizeOf } from '../../domain/text.ts';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import { labeled, oneLine, PAGE_WIDTH, type Style, table, WIDE } from './text.ts';
import { formatAge } from './time.ts';
import type { View } from './view.ts';

type HealthTone = Severity | 'unknown';

export const columns: { part: Part; name: string }[] = [
  { part: 'node', name: 'Node' },
  { part: 'kubelet', name: 'kubelet' },
  { part: 'etcd', name: 'etcd' },
  { part: 'apiServer', name: 'API' },
  { part: 'controllerManager', name: 'Controller' },
  { part: 'scheduler', name: 'Scheduler' },
];

const tones: Record<PartState, HealthTone> = {
  healthy: 'healthy',
  running: 'unknown',
  degraded: 'warning',
  learner: 'warning',
  failing: 'critical',
  stopped: 'critical',
  'not ready': 'critical',
  unreachable: 'critical',
  'no leader': 'critical',
  'no data': 'critical',
  corrupt: 'critical',
  full: 'critical',
  unknown: 'unknown',
  none: 'unknown',
};
const labels: Partial<Record<PartState, string>> = { healthy: 'ok', unreachable: 'no SSH' };

export function cellsOf({ states, leader }: MasterOverview): { text: string; tone: HealthTone }[] {
  return columns.map(({ part }) => {
    const state = states?.[part] ?? 'healthy';
    const isLeading = part === 'etcd' && state === 'healthy' && leader;
    // A newer worker may report other states.
    return { text: isLeading ? 'leader' : (labels[state] ?? state), tone: tones[state] ?? 'unknown' };
  });
}

/** A measurement of the cluster, for the page and the terminal. */
export interface Figure {
  name: string;
  value: string;
  detail: string;
  tone: HealthTone;
  /** From 0 to 1. */
  usage?: number;
}

export type Checked = Pick<HealthCheckResult, 'at' | 'overview' | 'findings'>;

export function unknownFigure(name: string, detail = ''): Figure {
  return { name, value: 'Unknown', detail, tone: 'unknown' };
}

export function quorumFigure({ quorum, masters }: Overview = { masters: [] }): Figure {
  const name = 'Quorum';
  if (!quorum) return unknownFigure(name, masters[0]?.states?.etcd === 'none' ? 'etcd is external' : '');
  const { voters, healthy, unknown = 0 } = quorum;
  const margin = toleranceOf(voters, healthy);
  const unknownCount = unknown > 0 ? `, ${unknown} unknown` : '';
  const count = `${healthy} of ${voters} healthy${unknownCount}`;
  const needed = `${count}, ${quorumOf(voters)} needed`;
  if (margin + unknown < 0) return { name, value: 'Lost', detail: needed, tone: 'critical' };
  if (margin < 0) return unknownFigure(name, needed);
  return {
    name,
    ...describeMargin(margin, healthy === voters),
    detail: `${count}, leader ${leaderOf(masters)}`,
  };
}

function describeMargin(margin: number, isComplete: boolean): Pick<Figure, 'value' | 'tone'> {
  const value = margin === 0 ? 'No margin' : `${margin} ${isComplete ? '' : 'more '}can fail`;
  return { value, tone: isComplete ? 'healthy' : 'warning' };
}

function leaderOf(masters: MasterOverview[]): string {
  return masters.find(({ leader }) => leader)?.name ?? 'unknown';
}

/** A figure takes its color from the findings, so that the thresholds are defined only in the diagnosis. */
export function toneFrom({ findings }: Checked, codes: RegExp): HealthTone {
  return severityOf({ findings: findings.filter(({ code }) => codes.test(code)) });
}

export function databaseFigure(check: Checked): Figure {
  const [name, database] = ['Database', check.overview?.database];
  if (!database) return unknownFigure(name);
  const value = sizeOf(database.bytes);
  const found = toneFrom(check, /^(EtcdOutOfSpace|EtcdDatabaseLarge)$/);
  if (database.quotaBytes === undefined) return { name, value, detail: 'quota unknown', tone: found };
  const usage = usageOf(database);
  const detail = `${Math.round(100 * usage)}% of the ${sizeOf(database.quotaBytes)} quota`;
  return { name, value, detail, tone: found, usage };
}

/** Shows the validity at the time of the check, because the certificate may have been rotated since then. */
export function certificateFigure(check: Checked): Figure {
  const [name, certificate] = ['Certificates', check.overview?.certificate];
  if (!certificate) return unknownFigure(name);
  const end = Date.parse(certificate.notAfter);
  const detail = `${certificate.name}, ${certificate.notAfter.slice(0, 10)}`;
  if (end <= Date.parse(check.at)) return { name, value: 'Expired', detail, tone: 'critical' };
  const value = `${formatAge(check.at, end)} left`;
  return { name, value, detail, tone: toneFrom(check, /^ControlPlaneCertificate/) };
}

export function paint(tone: HealthTone, text: string, style: Style): string {
  const colors = { critical: style.red, warning: style.yellow, unknown: style.yellow, healthy: style.green };
  return colors[tone](text);
}

/** The masters by component. Empty for a check without an overview. */
export function renderGrid({ overview }: Checked, { style, wide }: View): string {
  if (!overview?.masters.length) return '';
  const rows = overview.masters.map(cellsOf);
  const head = columns.map(({ name }) => name.toUpperCase());
  const lines = table(
    head,
    rows.map((cells) => cells.map(({ text }) => text)),
  ).split('\n');
  const room = (wide ? WIDE : PAGE_WIDTH) - 2 - Math.max(...lines.map(({ length }) => length));
  const names = [
    'MASTER',
    ...fitNames(
      overview.masters.map(({ name }) => oneLine(name)),
      room,
    ),
  ];
  const width = Math.max(...names.map(({ length }) => length));
  return lines
    .map((line, row) => {
      const cells = line.split(/(?<= {2})(?=\S)/).map((text, column) => {
        const tone = rows[row - 1]?.[column]?.tone;
        return tone ? paint(tone, text, style) : text;
      });
      return `${names[row]!.padEnd(width)}  ${cells.join('')}`;
    })
    .join('\n');
}

/** Shortens the names to fit. Removes the domain first, and truncates only if that is not enough. */
function fitNames(names: string[], room: number): string[] {
  if (names.every(({ length }) => length <= room)) return names;
  const hosts = names.map((name) => name.replace(/\..*/, ''));
  return (new Set(hosts).size === names.length ? hosts : names).map((name) => cutMiddle(name, room));
}

export function renderFigures(check: Checked, { style }: View): string[] {
  if (!check.overview) return [];
  const figures = [
    quorumFigure(check.overview),
    databaseFigure(check),
    { ...certificateFigure(check), name: 'Certs' },
  ];
  return figures.map(({ name, value, detail }) =>
    labeled(name, detail ? `${value} (${detail}).` : `${value}.`, style),
  );
}
