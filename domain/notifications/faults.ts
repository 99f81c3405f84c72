import { ifDefined } from '../if-defined.ts';
import { type Fault, keyOf } from '../incidents/check-summary.ts';
import { flappingMs, type TrackedFault } from '../incidents/incident.ts';
import { copyableWord } from '../pages/waiting.ts';
import { formatDuration } from '../text.ts';
import { type AlertSeverity, notificationId, type RunNotification } from './notification.ts';
import { afterColon, formatUtc, truncate } from './text.ts';

/** The notifications about findings. */

export function faultFound(cluster: string, fault: TrackedFault, at: string): RunNotification {
  const outage = fault.outage ? ` (${fault.outage})` : '';
  const kind = fault.isWarning ? 'warning' : 'critical fault';
  const hold = formatDuration(flappingMs, { pad: false });
  const flapping = `This fault cleared and came back. It is reported as cleared once it has been absent for ${hold}.`;
  return {
    ...about(cluster, fault, 'finding', at),
    ...truncate({
      sentence: `${cluster} has a ${kind}: ${afterColon(fault.headline)}${outage}.`,
      details: [...(fault.details ?? []), fault.flapping ? flapping : ''],
      command: `cpr diagnose ${copyableWord(cluster)}`,
      needsSomebody: true,
    }),
  };
}

/** Names the fault and its start, because the first notification is dropped if it is still undelivered. */
export function faultCleared(
  cluster: string,
  fault: TrackedFault,
  remaining: Fault[],
  at: string,
): RunNotification {
  const others = remaining.map(({ headline }) => headline).join('; ');
  return {
    ...about(cluster, fault, 'cleared', at),
    ...truncate({
      sentence: `A critical fault of ${cluster} has cleared. It was: ${afterColon(fault.headline)}.`,
      details: [
        `It was first found at ${formatUtc(fault.since)}.`,
        others === '' ? 'No critical fault remains.' : `Still critical: ${others}.`,
      ],
      needsSomebody: false,
    }),
  };
}

/** A fault that comes back gets a new alert, so that a late message about the old one cannot resolve it. */
export function alertOf(cluster: string, fault: Pick<TrackedFault, 'code' | 'node' | 'since'>): string {
  return `cpr/${cluster}/${keyOf(fault)}/${fault.since}`;
}

function about(cluster: string, fault: TrackedFault, event: 'finding' | 'cleared', at: string) {
  const { code, node, since } = fault;
  const finding = { code, ...ifDefined({ node }), since };
  const severity: AlertSeverity = fault.isWarning ? 'warning' : 'critical';
  return {
    id: notificationId(cluster, keyOf(fault), event, at),
    event,
    at,
    cluster,
    severity,
    finding,
    alerts: {},
  };
}
