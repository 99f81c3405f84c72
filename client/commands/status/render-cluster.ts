import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { describeDuringRun } from '../../../domain/diagnosis/during-run.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { describeBackups } from '../../render/backups.ts';
import { renderFigures, renderGrid } from '../../render/overview.ts';
import { joinNonEmpty, labeled, wrap } from '../../render/text.ts';
import { formatAge, withLocalTimes } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { isLeftBroken, isUnattended, predatesOpenRun, startOfFault, type StatusRow } from './health.ts';

/** A cluster's latest health check. If a recovery is open, the caller shows the fault and the next step with it. */
export function renderCluster(row: StatusRow, view: View): string {
  const { look, run, state } = row;
  if (run && (!look || predatesOpenRun(row))) return '';
  const { now, style } = view;
  const details = run?.status === 'RUNNING' && (state ?? row.storedState) ? [] : detailsOf(row, now);
  const lines = [
    ...(look ? [...renderFigures(look, view), labeled('Checked', describeCheck(look, now), style)] : []),
    ...details.map(([label, text = '']) => labeled(label, withLocalTimes(text, now), style)),
  ];
  return joinNonEmpty(
    [style.bold(titleOf(row, now)), look ? renderGrid(look, view) : '', joinNonEmpty(lines)],
    '\n\n',
  );
}

function describeCheck({ at, duringRun }: HealthCheckResult, now: number): string {
  return `${formatAge(at, now)} ago. ${duringRun === undefined ? '' : describeDuringRun(duringRun)}`.trim();
}

function titleOf(row: StatusRow, now: number): string {
  const { cluster, health, headline, outage } = row;
  const since = startOfFault(row);
  const state = outage ? `${health}, ${outage}` : health;
  const duration = since ? ` for ${formatAge(since, now)}` : '';
  const cause = headline && ` (${withLocalTimes(headline, now)})`;
  return wrap(`${cluster}: ${state}${duration}${cause}`);
}

type Detail = [label: string, text: string | undefined];

function detailsOf(row: StatusRow, now: number): Detail[] {
  const { cluster, health, look, run } = row;
  const { findings = [], backups, notProposed } = look ?? {};
  const faults = findings.filter((one) => one.severity !== 'info' && isCause(one));
  const noRecovery = run ? '' : 'None found in Temporal.';
  return [
    ...faults.map(({ sentence }): Detail => ['Found', sentence]),
    ['Schedule', describeSchedule(row)],
    ['Backups', backups?.newest && `${describeBackups(backups, now)}.`],
    ['Recovery', notProposed ? `None proposed: ${notProposed}` : noRecovery],
    [
      'Next',
      // After a run that left the fault, its outcome has the next step.
      health === 'healthy' || isUnattended(row) || isLeftBroken(row)
        ? ''
        : `Run \`cpr diagnose ${cluster}\` to check the cluster now.`,
    ],
  ];
}

export function describeSchedule({ cluster, schedule }: StatusRow): string {
  if (!schedule) return `None. Run \`cpr schedule set ${cluster}\` to create one.`;
  return schedule.paused ? `Paused: ${schedule.note}` : `Every ${formatDuration(schedule.everyMs)}.`;
}
