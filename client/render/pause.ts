import type { PauseReading } from '../../domain/approvals/pause.ts';
import type { RecoveryPause } from '../../domain/run/run.ts';
import { withPeriod } from '../../domain/text.ts';
import { oneLine, wrap } from './text.ts';
import { formatTime } from './time.ts';
import type { View } from './view.ts';

/** Empty unless recoveries are paused. */
export function renderPauseStatus(cluster: string, reading: PauseReading, view: View): string {
  switch (reading.state) {
    case 'off':
      return '';
    case 'on':
      return renderPaused(cluster, reading.brake, view);
    case 'pending':
      return 'Paused: a pause was requested, but no worker has confirmed it yet.';
    case 'unknown':
      return wrap(`Could not read the pause state: ${reading.because}`, '  ', undefined, '');
  }
}

/** Who paused recoveries, when and why, and how to resume them. */
export function renderPaused(cluster: string, pause: RecoveryPause, { now, style }: View): string {
  const paused = style.red(
    wrap(
      `${withPeriod(pausedLine(pause, now))} No changes are made until recoveries are resumed.`,
      '  ',
      undefined,
      '',
    ),
  );
  // An unreadable pause state counts as paused, so there may be nothing to resume.
  return pause.assumed ? paused : `${paused}\nTo resume:\n  cpr resume ${cluster} --reason '…'`;
}

export function pausedLine({ by, reason, since, proof }: RecoveryPause, now: number): string {
  const who = proof ? `${by} (${proof.key})` : by;
  return oneLine(`Paused by ${who} since ${formatTime(since, now)}: ${reason}`);
}
