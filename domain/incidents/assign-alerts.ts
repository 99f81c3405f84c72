import { alertOf } from '../notifications/faults.ts';
import { firstAlertOf } from '../notifications/notification.ts';
import { type CheckSummary, keyOf } from './check-summary.ts';
import { after, type IncidentState, isAbout, type TrackedFault, type TrackedRun } from './incident.ts';
import { continues, isChecked } from './updates.ts';

/**
 * A fault that is found while a run is making changes gets no alert for this long, because the run may be its cause.
 */
export const disruptionMs = 10 * 60_000;
/** The alert for a waiting run is delayed this long, so that a health check can first find the run's fault. */
export const awaitCheckMs = 90_000;

/**
 * Assigns an alert to each fault, which keeps that alert until it clears. A run gets its own alert only if the alert of
 * a fault does not already cover it.
 */
export function assignAlerts(state: IncidentState, now: string): void {
  const { check, cluster, faults, runs } = state;
  for (const fault of faults)
    if (check && !fault.alert && !fault.goneSince && !isUncertain(state, fault, check, now))
      fault.alert = existingAlert(state, fault) ?? alertOf(cluster, fault);
  for (const run of runs) assignToRun(state, run, now);
}

function isUncertain(
  { faults, runs }: IncidentState,
  fault: TrackedFault,
  check: CheckSummary,
  now: string,
): boolean {
  if (fault.isWarning || fault.reported) return false;
  if (!check.faults.some((one) => keyOf(one) === keyOf(fault))) return true;
  if (check.missing === 'worker') return !fault.confirmed;
  // A recovery stops and restarts components on purpose.
  if (!check.run?.changing) return false;
  const target = runs.find(({ id }) => id === check.run?.id)?.node;
  const isPaged = faults.some(({ node, alert, isWarning }) => node === target && alert && !isWarning);
  return (target !== undefined && fault.node === target && isPaged) || now < after(fault.since, disruptionMs);
}

/**
 * Finds an alert that already reports this fault. The same fault can change its code, be found on several nodes at
 * once, or be reported by its run before a check finds it.
 */
function existingAlert({ faults, runs }: IncidentState, fault: TrackedFault): string | undefined {
  if (fault.isWarning) return undefined;
  const isSame = (other: TrackedFault) =>
    continues(fault, other) ||
    (fault.runbook !== undefined &&
      other.runbook === fault.runbook &&
      other.code === fault.code &&
      other.since === fault.since);
  const isOwn = (run: TrackedRun) =>
    isAbout(run, fault) &&
    run.notice?.severity !== 'warning' &&
    fault.since <= (run.checkedAt ?? fault.since);
  return [...faults.filter(isSame), ...runs.filter(isOwn)].find(({ alert }) => alert)?.alert;
}

function assignToRun(state: IncidentState, run: TrackedRun, now: string): void {
  const { notice, waitingSince } = run;
  if (state.faults.some((fault) => covers(fault, run))) {
    run.hadFault = true;
    delete run.alert;
  } else if (notice && waitingSince && (isStuck(run) || !run.hadFault)) {
    const isDue = isChecked(state, run) || now >= after(waitingSince, awaitCheckMs);
    if (isDue) run.alert ??= `${firstAlertOf(notice)}/${now}`;
  }
}

function covers(fault: TrackedFault, run: TrackedRun): boolean {
  if (!fault.alert) return false;
  if (fault.isWarning) return isAbout(run, fault) && !isStuck(run);
  // A run is often refused because of a different fault, so the alert of any critical fault covers a refused run.
  return isAbout(run, fault) || run.notice?.run?.status === 'refused';
}

/** Whether the run has stopped between two changes. That is critical even if its fault is a warning or has cleared. */
function isStuck({ notice }: TrackedRun): boolean {
  if (!notice?.needsSomebody || notice.severity === 'warning') return false;
  return ['decision-needed', 'paused'].includes(notice.event) || notice.run?.status === 'terminated';
}
