import { faultFound } from '../notifications/faults.ts';
import { firstAlertOf, notificationId, type RunNotification } from '../notifications/notification.ts';
import { keyOf } from './check-summary.ts';
import { after, type IncidentState, type OpenAlert, type TrackedFault, type TrackedRun } from './incident.ts';

/**
 * Critical alerts are sent again at this interval. That pages nobody, unless the alert was lost or resolved manually.
 */
const repeatMs = 60 * 60_000;

/** An alert that should be open. Without `content`, it is not updated. */
type Wanted = OpenAlert & { content?: RunNotification };

/** Returns the notifications that make PagerDuty's alerts match the state, and records them as sent. */
export function sendAlerts(state: IncidentState, now: string): RunNotification[] {
  const wanted = [...alertsOfFaults(state, now), ...state.runs.flatMap(alertsOfRun)];
  const sent = new Map(state.alerts.map((alert) => [alert.key, alert]));
  const notices: RunNotification[] = [];
  state.alerts = wanted.flatMap(({ content, ...alert }) => {
    const before = sent.get(alert.key);
    if (!content || (before && !isDue(before, alert, now))) return before ?? [];
    notices.push({
      ...content,
      ...envelope(state, alert, { trigger: alert.key, class: content.event }, now),
    });
    return { ...alert, sentAt: now };
  });
  for (const alert of sent.values())
    if (!wanted.some(({ key }) => key === alert.key)) addResolution(notices, state, alert, now);
  return notices;
}

function isDue({ version, sentAt }: OpenAlert, alert: OpenAlert, now: string): boolean {
  if (sentAt === undefined || version !== alert.version) return true;
  return alert.severity === 'critical' && now >= after(sentAt, repeatMs);
}

/**
 * Resolves an alert. If another notification goes to the same targets, the resolution is added to it, so that a
 * replacement alert is opened before the old one is resolved.
 */
function addResolution(
  notices: RunNotification[],
  state: IncidentState,
  alert: OpenAlert,
  now: string,
): void {
  const { key, severity, escalation } = alert;
  const { alerts } =
    notices.find((one) => one.severity === severity && one.alerts?.escalation === escalation) ?? {};
  if (alerts) return void (alerts.resolve ??= []).push(key);
  const text = { sentence: `An alert of ${state.cluster} is resolved.`, details: [], needsSomebody: false };
  notices.push({ ...text, ...envelope(state, alert, { resolve: [key] }, now) });
}

function envelope(
  { cluster }: IncidentState,
  { key, severity, escalation }: OpenAlert,
  alerts: RunNotification['alerts'],
  at: string,
) {
  const id = notificationId(cluster, key.replace(`cpr/${cluster}/`, ''), 'alert', at);
  return {
    id,
    event: 'alert' as const,
    at,
    cluster,
    severity,
    alerts: { ...alerts, ...(escalation && { escalation }) },
  };
}

function alertsOfFaults({ cluster, faults, check }: IncidentState, now: string): Wanted[] {
  return [...Map.groupBy(faults, ({ alert }) => alert)].flatMap(([key, group]) => {
    if (key === undefined) return [];
    const severity = group.every(({ isWarning }) => isWarning) ? 'warning' : 'critical';
    // After a run has ended, the alert is left unchanged until the next check shows whether to update or resolve it.
    const present = check ? group.filter(({ goneSince }) => !goneSince) : [];
    const fault = present.findLast(({ update }) => update) ?? present.at(-1);
    if (!fault) return { key, severity };
    const others = present.filter(({ node }) => node !== fault.node);
    const version = [...present.map(keyOf), fault.update?.id].join();
    return { key, severity, version, content: contentOf(cluster, fault, others, now) };
  });
}

/** The summary always names the fault. The latest notification of a run comes first in the details. */
function contentOf(
  cluster: string,
  fault: TrackedFault,
  others: TrackedFault[],
  now: string,
): RunNotification {
  const found = faultFound(cluster, fault, now);
  found.details.push(...others.slice(0, 10).map(({ headline }) => `Also: ${headline}.`));
  const { update } = fault;
  if (!update) return found;
  const details = [...new Set([update.sentence, ...update.details, ...found.details])];
  if (update.event === 'ended' || !update.needsSomebody) return { ...found, details };
  return { ...found, ...update, sentence: found.sentence, details };
}

function alertsOfRun({ alert, notice, waitingSince }: TrackedRun): Wanted[] {
  const common = {
    severity: notice?.severity ?? 'critical',
    ...(notice?.needsSomebody && { version: notice.id, content: notice }),
  };
  const wanted: Wanted[] = alert === undefined ? [] : [{ key: alert, ...common }];
  // Updating an acknowledged alert pages nobody. Each later wait therefore opens a separate alert, which is sent only
  // to the targets that have `escalations` set.
  if (notice?.run?.attended && waitingSince)
    wanted.push({ key: `${firstAlertOf(notice)}/escalation/${waitingSince}`, escalation: true, ...common });
  return wanted;
}
