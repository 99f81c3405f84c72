import { alertOf, faultCleared, faultFound } from '../notifications/faults.ts';
import type { RunNotification } from '../notifications/notification.ts';
import { assignAlerts, awaitCheckMs, disruptionMs } from './assign-alerts.ts';
import { type CheckSummary, fingerprintOf, keyOf } from './check-summary.ts';
import {
  after,
  flappingMs,
  type IncidentMemo,
  type IncidentState,
  type IncidentUpdate,
  isRepairedBy,
  type TrackedFault,
  type TrackedRun,
} from './incident.ts';
import { type Format3State, migrate } from './migrate.ts';
import { sendAlerts } from './send-alerts.ts';
import { applyUpdate, dropFinishedRuns, noteProgress, trackFaults } from './updates.ts';

export interface AdvanceIncidentInput {
  state: IncidentState | Format3State;
  updates: IncidentUpdate[];
  now: string;
  /** The cluster's notification targets. Absent if no worker for the cluster responded. */
  targets?: string[];
}

export interface IncidentStep {
  state: IncidentState;
  memo: IncidentMemo;
  notices: RunNotification[];
  /** Start a health check now. */
  recheck: boolean;
  /** When to continue if no update arrives. Absent if the incident is over. */
  wakeAt?: string;
}

const minuteMs = 60_000;
/** How long the report of a fault is delayed while a recovery is planning, so that its approval request comes first. */
const planningMs = 2 * minuteMs;
/** A worker restart can make one check fail, so the failure is confirmed by a second check after this delay. */
const confirmMs = minuteMs / 2;
const recheckMs = 5 * minuteMs;
/** A schedule reports changes by itself. This infrequent recheck is needed only if the schedule was removed. */
const scheduledRecheckMs = 60 * minuteMs;
/** Without this limit, a cluster that was retired would be rechecked forever. */
const abandonedMs = 7 * 24 * 60 * minuteMs;

/** Applies the updates, and decides what to report and when to check again. */
export function advanceIncident({
  state: before,
  updates,
  now,
  targets,
}: AdvanceIncidentInput): IncidentStep {
  const state = migrate(structuredClone(before));
  state.resolved = state.resolved.filter(({ at }) => now < after(at, flappingMs));
  for (const update of updates) applyUpdate(state, update, now);
  // No worker responded. By the time one does, this check will be too old to report.
  if (!targets) delete state.check;
  const hasTargets = targets !== undefined && targets.length > 0;
  const notices = targets ? clear(state, now) : [];
  if (hasTargets) notices.push(...announce(state, now));
  const recheck = planRecheck(state, now, targets);
  const [since = ''] = state.faults
    .flatMap((fault) => (fault.goneSince || fault.isWarning ? [] : fault.since))
    .toSorted();
  const memo = {
    // An empty fingerprint matches no check. Without notification targets, every check is therefore passed to the
    // incident, so that a target that is added later is told about the fault.
    fingerprint: state.check && hasTargets ? fingerprintOf(state.check) : '',
    since,
    resolved: state.resolved.map(({ alert }) => alert),
    open: state.alerts.map(({ key }) => key),
  };
  const wakeAt = nextWake(state, now);
  return { state, memo, notices: hasTargets ? notices : [], recheck, ...(wakeAt && { wakeAt }) };
}

function clear(state: IncidentState, now: string): RunNotification[] {
  const { cluster, check } = state;
  const gone = state.faults.filter((fault) => check && fault.goneSince && clearsAt(fault) <= now);
  state.faults = state.faults.filter((fault) => !gone.includes(fault));
  // A terminated run stays tracked even after its fault has cleared, because it may have left something behind.
  const isOver = (run: TrackedRun) =>
    run.notice?.run?.status !== 'terminated' && leftOpen(run, gone) && !leftOpen(run, state.faults);
  state.runs = state.runs.filter((run) => !isOver(run));
  state.resolved.push(
    ...gone.map((fault) => ({ alert: alertOf(cluster, fault), key: keyOf(fault), at: now })),
  );
  // If a recovery for the fault is still open, that recovery reports that the fault has cleared.
  return gone
    .filter(
      (fault) => fault.reported === 'directly' || (fault.reported === 'by-run' && !openRunFor(state, fault)),
    )
    .map((fault) => faultCleared(cluster, fault, check?.faults ?? [], now));
}

function announce(state: IncidentState, now: string): RunNotification[] {
  if (state.check) trackFaults(state, state.check);
  for (const run of state.runs) noteProgress(state, run);
  assignAlerts(state, now);
  // Finished runs are dropped only after the alerts are assigned, because a fault that remains takes over the alert of
  // the run that tried to repair it.
  if (state.check) dropFinishedRuns(state, state.check);
  return [...sendAlerts(state, now), ...report(state, now)];
}

/** Returns the chat and webhook notifications for the faults that no recovery has reported. */
function report(state: IncidentState, now: string): RunNotification[] {
  const { cluster, check } = state;
  return state.faults.flatMap((fault) => {
    if (fault.reported || !check?.faults.some((one) => keyOf(one) === keyOf(fault))) return [];
    const run = openRunFor(state, fault) ?? state.runs.find((one) => leftOpen(one, [fault]));
    if (run && run.notice?.severity !== 'warning') {
      fault.reported = 'by-run';
      return [];
    }
    if (!fault.alert || isBeingPlanned(fault, check, now)) return [];
    fault.reported = 'directly';
    return faultFound(cluster, fault, now);
  });
}

function openRunFor({ runs, check }: IncidentState, fault: TrackedFault) {
  return runs.find((run) => !run.ended && run.id === check?.run?.id && isRepairedBy(run, fault));
}

/**
 * Whether the run has ended, and was meant to repair one of these faults, found no later than the first check after its
 * end.
 */
function leftOpen(run: TrackedRun, faults: TrackedFault[]): boolean {
  return faults.some((fault) => isRepairedBy(run, fault) && fault.since <= (run.checkedAt ?? ''));
}

function isBeingPlanned(fault: TrackedFault, { run }: CheckSummary, now: string): boolean {
  return run !== undefined && run.runbook === fault.runbook && now < after(fault.since, planningMs);
}

/** Without a schedule, nothing else would notice that a fault has cleared. Returns whether a check is due now. */
function planRecheck(state: IncidentState, now: string, targets: string[] | undefined): boolean {
  const isDue = isOpen(state) && state.recheckAt !== undefined && state.recheckAt <= now;
  if (!isOpen(state) || targets?.length === 0) delete state.recheckAt;
  else if (isDue) state.recheckAt = after(now, recheckMs);
  else state.recheckAt ??= after(now, recheckInterval(state));
  return isDue;
}

function recheckInterval({ check, faults }: IncidentState): number {
  if (check?.missing === 'worker' && faults.some(({ alert, confirmed }) => !alert && !confirmed))
    return confirmMs;
  return check?.source === 'schedule' && !check.run?.changing ? scheduledRecheckMs : recheckMs;
}

function nextWake(state: IncidentState, now: string): string | undefined {
  const abandonedAt = after(state.heardAt, abandonedMs);
  if (now >= abandonedAt) return undefined;
  const times = [
    ...(isOpen(state) ? [state.recheckAt ?? abandonedAt] : []),
    ...state.faults.flatMap((fault) => (fault.goneSince ? clearsAt(fault) : [])),
    ...state.faults.flatMap((fault) =>
      fault.reported || !state.check?.run ? [] : after(fault.since, planningMs),
    ),
    ...state.faults.flatMap((fault) =>
      fault.alert || !state.check?.run ? [] : after(fault.since, disruptionMs),
    ),
    ...state.runs.flatMap(({ waitingSince }) => (waitingSince ? after(waitingSince, awaitCheckMs) : [])),
    ...state.resolved.map(({ at }) => after(at, flappingMs)),
  ];
  return times.filter((time) => time > now).toSorted()[0];
}

function isOpen({ faults, runs, alerts }: IncidentState): boolean {
  return faults.length + runs.length + alerts.length > 0;
}

/** A fault that is not flapping clears at once: `goneSince` is the start time of a check, so it is in the past. */
function clearsAt({ goneSince = '', flapping }: TrackedFault): string {
  return flapping ? after(goneSince, flappingMs) : goneSince;
}
