import { formatDuration } from '../../../domain/text.ts';
import { describeBackups } from '../../render/backups.ts';
import { labeled } from '../../render/labeled.ts';
import { joinNonEmpty, wrap } from '../../render/text.ts';
import { formatAge, withLocalTimes } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import type { StatusRow } from './health.ts';

/** A cluster that has had no recovery: its latest health check. */
export function renderCluster(row: StatusRow, { now, style }: View): string {
  const { cluster, health, headline, since, look } = row;
  const line = (label: string, text = '') => labeled(label, withLocalTimes(text, now), style);
  const faults = (look?.findings ?? []).filter(({ severity }) => severity !== 'info');
  const lasting = since === undefined ? '' : ` for ${formatAge(since, now)}`;
  return joinNonEmpty([
    `${style.bold(wrap(`${cluster}: ${health}${lasting}${headline && ` (${withLocalTimes(headline, now)})`}`))}\n`,
    line('Checked', look && `${formatAge(look.at, now)} ago.`),
    ...faults.map(({ sentence }) => line('Found', sentence)),
    line('Schedule', describeSchedule(row)),
    line('Backups', look?.backups?.newest && `${describeBackups(look.backups, now)}.`),
    line('Recovery', look?.notProposed ? `None proposed: ${look.notProposed}` : 'None found in Temporal.'),
    line('Next', health === 'healthy' ? '' : `Run \`cpr diagnose ${cluster}\` to check the cluster now.`),
  ]);
}

function describeSchedule({ cluster, schedule }: StatusRow): string {
  if (!schedule) return `None. Run \`cpr schedule set ${cluster}\` to create one.`;
  return schedule.paused ? `Paused: ${schedule.note}` : `Every ${formatDuration(schedule.everyMs)}.`;
}
