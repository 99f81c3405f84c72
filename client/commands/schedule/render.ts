import { formatDuration } from '../../../domain/text.ts';
import type { ScheduleView } from '../../gateway.ts';
import { oneLine, type Style, wrap } from '../../render/text.ts';
import { formatRelative, formatTime, withLocalTimes } from '../../render/time.ts';

export function renderSchedule(schedule: ScheduleView, now: number, style: Style): string {
  const { cluster, everyMs, paused, note, recent, next, said } = schedule;
  const last = recent.at(-1);
  const state = paused ? style.yellow('paused') : style.green('active');
  const lines = [`${style.bold(cluster)}: health check every ${formatDuration(everyMs)}, ${state}`];
  if (note) lines.push(`note   ${oneLine(note)}`);
  lines.push(last ? `last   ${formatTime(last.at, now)} (${formatRelative(last.at, now)})` : 'last   never');
  if (said) lines.push(...resultLines(said, now));
  const upcoming = next[0];
  if (!paused && upcoming)
    lines.push(`next   ${formatTime(upcoming, now)} (${formatRelative(upcoming, now)})`);
  return lines.join('\n');
}

/** The findings, and the proposed recovery or the reason why none was proposed. */
function resultLines(
  { findings, recovery, notProposed }: NonNullable<ScheduleView['said']>,
  now: number,
): string[] {
  const found = findings.length === 0 ? 'no faults' : findings.join(', ');
  const indent = ' '.repeat(7);
  return [
    wrap(found, indent, undefined, 'found  '),
    ...(recovery === undefined ? [] : [wrap(withLocalTimes(recovery, now), indent)]),
    ...(notProposed === undefined
      ? []
      : [wrap(`No recovery proposed: ${withLocalTimes(notProposed, now)}`, indent)]),
  ];
}
