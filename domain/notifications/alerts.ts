import type { RunNotification } from './notification.ts';

/** The PagerDuty alerts that a run has opened. */
export interface RunAlerts {
  count: number;
  /** The latest one is not resolved. */
  isOpen: boolean;
}

/** Limits the requests at the end of a run that was retried many times. */
const maxResolvedAgain = 10;

/**
 * Returns what a run's notification does to its alerts, and updates `alerts`. An acknowledged alert pages nobody, so
 * each wait has its own. The end resolves them all again, because a slow trigger can arrive after its resolution.
 */
export function alertsFor(
  notice: RunNotification,
  alerts: RunAlerts,
): NonNullable<RunNotification['alerts']> {
  const { run, event, needsSomebody } = notice;
  const keyOf = (number: number) => `${firstAlertOf(notice)}${number > 1 ? `/${number}` : ''}`;
  const isSameWait = alerts.isOpen && (event !== 'ended' || run?.status === 'expired');
  if (needsSomebody && !isSameWait) alerts.count += 1;
  alerts.isOpen = needsSomebody;
  const latest = keyOf(alerts.count);
  if (event !== 'ended') return needsSomebody ? { trigger: latest } : { resolve: [latest] };
  const all = Array.from({ length: alerts.count }, (_, index) => keyOf(index + 1)).slice(-maxResolvedAgain);
  return needsSomebody ? { trigger: latest, resolve: all.slice(0, -1) } : { resolve: all };
}

/** The `Incident` workflow resolves the other alerts of a terminated run. */
export function withTerminationAlerts(notice: RunNotification): RunNotification {
  const first = firstAlertOf(notice);
  return {
    ...notice,
    alerts: notice.needsSomebody ? { trigger: `${first}/terminated` } : { resolve: [first] },
  };
}

export function firstAlertOf({ cluster, run, id }: RunNotification): string {
  return `cpr/${cluster}/${run?.firstRun ?? id}`;
}
