import { isCause } from '../../../domain/diagnosis/causes.ts';
import { formatDuration } from '../../../domain/text.ts';
import { describeBackups } from '../../render/backups.ts';
import { renderFigures, renderGrid } from '../../render/overview.ts';
import { joinNonEmpty, labeled, wrap } from '../../render/text.ts';
import { formatAge, withLocalTimes } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { predatesOpenRun, startOfFault, type StatusRow } from './health.ts';

/** A cluster's latest health check. If a recovery is open, the caller shows the fault and the next step with it. */
export function renderCluster(row: StatusRow, view: View): string {
  const { cluster, health, headline, outage, look, run } = row;
  if (run && (!look || predatesOpenRun(row))) return '';
  const { now, style } = view;
  const line = (label: string, text = '') => labeled(label, withLocalTimes(text, now), style);
  const since = startOfFault(row);
  const state = `${health}${outage ? `, ${outage}` : ''}${since ? ` for ${formatAge(since, now)}` : ''}`;
  const faults = (look?.findings ?? []).filter((one) => one.severity !== 'info' && isCause(one));
  const noRecovery = run ? '' : 'None found in Temporal.';
  const details = [
    ...faults.map(({ sentence }) => line('Found', sentence)),
    line('Schedule', describeSchedule(row)),
    line('Backups', look?.backups?.newest && `${describeBackups(look.backups, now)}.`),
    line('Recovery', look?.notProposed ? `None proposed: ${look.notProposed}` : noRecovery),
    line(
      'Next',
      health === 'healthy' || row.noWorker ? '' : `Run \`cpr diagnose ${cluster}\` to check the cluster now.`,
    ),
  ];
  const lines = [
    ...(look ? renderFigures(look, view) : []),
    line('Checked', look && `${formatAge(look.at, now)} ago.`),
    ...(run?.status === 'RUNNING' && row.state ? [] : details),
  ];
  const title = wrap(`${cluster}: ${state}${headline && ` (${withLocalTimes(headline, now)})`}`);
  return joinNonEmpty([style.bold(title), look ? renderGrid(look, view) : '', joinNonEmpty(lines)], '\n\n');
}

export function describeSchedule({ cluster, schedule }: StatusRow): string {
  if (!schedule) return `None. Run \`cpr schedule set ${cluster}\` to create one.`;
  return schedule.paused ? `Paused: ${schedule.note}` : `Every ${formatDuration(schedule.everyMs)}.`;
}
