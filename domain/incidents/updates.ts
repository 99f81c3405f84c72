import { firstAlertOf, type RunNotification } from '../notifications/notification.ts';
import { nodeRunId } from '../run/run.ts';
import { type CheckSummary, couldSee, type Fault, keyOf } from './check-summary.ts';
import {
  type IncidentState,
  type IncidentUpdate,
  isAbout,
  isRepairedBy,
  type TrackedFault,
  type TrackedRun,
} from './incident.ts';

/** Changes `state`. Updates can arrive twice or out of order. */
export function applyUpdate(state: IncidentState, update: IncidentUpdate, now: string): void {
  if ('check' in update) applyCheck(state, update.check, now);
  else if ('notice' in update) applyNotice(state, update.notice, now);
  else state.recheckAt = now;
}

/** Starts to track the new faults of a check. A warning is tracked only once a recovery asks for a person. */
export function trackFaults(state: IncidentState, { faults, warnings = [], at }: CheckSummary): void {
  const planned = warnings.filter((warning) =>
    state.runs.some((run) => run.waitingSince && isAbout(run, warning)),
  );
  for (const fault of [...faults, ...planned]) {
    if (state.faults.some((known) => keyOf(known) === keyOf(fault))) continue;
    const flapping = state.resolved.some(({ key }) => key === keyOf(fault));
    state.faults.push({ ...fault, since: at, ...(flapping && { flapping }) });
  }
}

function applyCheck(state: IncidentState, check: CheckSummary, now: string): void {
  if (check.at <= state.asOf) return;
  Object.assign(state, { check, asOf: check.at }, check.source !== 'recheck' && { heardAt: now });
  delete state.recheckAt;
  state.faults = state.faults.flatMap((fault) => afterCheck(fault, check) ?? []);
  trackFaults(state, check);
  for (const run of state.runs) if (run.ended) run.checkedAt ??= check.at;
}

/** Stops tracking the runs that, according to the check, need no further attention. */
export function dropFinishedRuns(state: IncidentState, check: CheckSummary): void {
  state.runs = state.runs.filter((run) => !(run.ended ? isSettled(run, check) : hasVanished(run, check)));
}

function afterCheck(fault: TrackedFault, check: CheckSummary): TrackedFault | undefined {
  const { goneSince = check.at, ...present } = fault;
  const found = [...check.faults, ...(check.warnings ?? [])].find((one) => keyOf(one) === keyOf(fault));
  if (found) {
    if (present.reported === 'repaired') delete present.reported;
    return { ...present, ...found, confirmed: true };
  }
  if (!couldSee(check, fault)) return present;
  if (!fault.reported && !fault.alert) return undefined;
  return remains(fault, check) ? present : { ...fault, goneSince };
}

function remains(fault: TrackedFault, { run, critical, faults }: CheckSummary): boolean {
  // Halfway through a repair, the fault can look like another one or like none.
  if (run?.changing && [fault.runbook, fault.update?.run?.runbook].includes(run.runbook)) return true;
  return critical.includes(keyOf(fault)) || faults.some((one) => continues(one, fault));
}

/** A partial repair or new evidence can change the code of a finding, although the component is still broken. */
export function continues(found: Fault, { node, runbook, headline, isWarning }: Fault): boolean {
  if (found.node !== node || found.isWarning !== isWarning) return false;
  return found.headline === headline || (runbook !== undefined && found.runbook === runbook);
}

function isSettled({ runbook, notice }: TrackedRun, { critical, runbooks, missing }: CheckSummary): boolean {
  if (notice?.needsSomebody === false) return missing !== 'worker';
  return !missing && critical.length === 0 && !runbooks.some((one) => [runbook, 'Cleanup'].includes(one));
}

/**
 * Whether the run has ended without sending a notification. Only a recheck can establish that, because the notification
 * may still be in transit during an earlier check.
 */
function hasVanished({ id, notice }: TrackedRun, { source, run, at }: CheckSummary): boolean {
  return source === 'recheck' && run?.id !== id && at >= (notice?.at ?? '');
}

function applyNotice(state: IncidentState, notice: RunNotification, now: string): void {
  if (!notice.run) return;
  const { runbook, node, firstRun } = notice.run;
  const id = nodeRunId(firstRun);
  const run = state.runs.find((one) => one.id === id) ?? { id, runbook };
  if (!state.runs.includes(run)) state.runs.push(run);
  adoptAlert(state, run, notice);
  if (isOutdated(notice, run)) return;
  Object.assign(run, { notice }, node !== undefined && { node });
  state.heardAt = now;
  noteWait(run, notice, now);
  noteProgress(state, run);
  if (notice.event === 'ended') applyEnd(state, run, notice);
  if (run.ended || (notice.needsSomebody && !isChecked(state, run))) state.recheckAt = now;
}

function noteWait(run: TrackedRun, notice: RunNotification, now: string): void {
  const { needsSomebody, reminder } = notice;
  if (!needsSomebody || notice.run?.needsNoAlert) delete run.waitingSince;
  else if (!reminder || !run.waitingSince) run.waitingSince = now;
}

function isOutdated({ id, at, event }: RunNotification, { ended, notice: last }: TrackedRun): boolean {
  if (ended || id === last?.id) return true;
  return last !== undefined && (at < last.at || (at === last.at && event === 'alerts-resolved'));
}

/** In earlier releases, a run opened its own alerts. The incident takes them over, so that they are resolved. */
function adoptAlert({ alerts }: IncidentState, run: TrackedRun, notice: RunNotification): void {
  const key = notice.run?.ownAlert ? firstAlertOf(notice) : notice.alerts?.trigger;
  if (key === undefined || alerts.some((alert) => alert.key === key)) return;
  alerts.push({ key, severity: 'critical' });
  run.alert ??= key;
}

/** Stores the run's latest notification on its faults, because their alerts can stay open after the run has ended. */
export function noteProgress({ faults }: IncidentState, run: TrackedRun): void {
  const { notice, checkedAt } = run;
  for (const fault of faults) {
    const isLater = checkedAt !== undefined && fault.since > checkedAt;
    if (notice && !isLater && isAbout(run, fault) && notice.at >= (fault.update?.at ?? ''))
      fault.update = notice;
  }
}

/** Whether a check has observed the cluster after the run ended, or while the run was not changing anything. */
export function isChecked({ check }: IncidentState, { id, checkedAt }: TrackedRun): boolean {
  return checkedAt !== undefined || (check?.run?.id === id && !check.run.changing);
}

function applyEnd(state: IncidentState, run: TrackedRun, notice: RunNotification): void {
  const isRepaired = ['healed', 'owed', 'resolved'].includes(notice.run?.status ?? '');
  // A plan can expire every few hours for weeks, so earlier runs for the same repair are dropped.
  state.runs = state.runs.filter(
    (earlier) => !(earlier.ended && isRepairedBy(run, earlier) && (isRepaired || !earlier.alert)),
  );
  for (const fault of state.faults)
    if (isRepaired && fault.reported === 'by-run' && isRepairedBy(run, fault)) fault.reported = 'repaired';
  run.ended = true;
  delete state.check;
  if (notice.at > state.asOf) state.asOf = notice.at;
}
