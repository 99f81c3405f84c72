import { alertOf, alertsResolved, faultCleared, faultFound } from '../notifications/faults.ts';
import type { RunNotification } from '../notifications/notification.ts';
import { type CheckSummary, fingerprintOf, keyOf } from './check-summary.ts';
import {
  applyUpdate,
  flappingMs,
  type IncidentMemo,
  type IncidentState,
  type IncidentUpdate,
  isRepairedBy,
  resolveRuns,
  type TrackedFault,
  type TrackedRun,
} from './incident.ts';

export interface AdvanceIncidentInput {
  state: IncidentState;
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
/** How long a fault waits for the approval request of a recovery that is still planning. */
const planningMs = 2 * minuteMs;
/** A worker restart can fail one check, so a second one must fail too. */
const confirmMs = minuteMs / 2;
const recheckMs = 5 * minuteMs;
/** A schedule reports changes by itself, unless it was removed. */
const scheduledRecheckMs = 60 * minuteMs;
/** Without this limit, a cluster that was retired would be rechecked forever. */
const abandonedMs = 7 * 24 * 60 * minuteMs;

/** Applies the updates, and decides what to report and when to look again. */
export function advanceIncident({
  state: before,
  updates,
  now,
  targets,
}: AdvanceIncidentInput): IncidentStep {
  const state = structuredClone(before);
  state.resolved = state.resolved.filter(({ at }) => now < after(at, flappingMs));
  for (const update of updates) applyUpdate(state, update, now);
  // By the time a worker returns, the check is too old to report.
  if (!targets) delete state.check;
  const isHeard = targets !== undefined && targets.length > 0;
  const notices = targets ? [...clear(state, now), ...(isHeard ? report(state, now) : [])] : [];
  const recheck = planRecheck(state, now, targets);
  const [since = ''] = state.faults.flatMap((fault) => (fault.goneSince ? [] : fault.since)).toSorted();
  const memo = {
    // Without targets, every check is sent, so that a target that is added later hears of the fault.
    fingerprint: state.check && isHeard ? fingerprintOf(state.check) : '',
    since,
    resolved: state.resolved.map(({ alert }) => alert),
  };
  const wakeAt = nextWake(state, now);
  return { state, memo, notices: isHeard ? notices : [], recheck, ...(wakeAt && { wakeAt }) };
}

function clear(state: IncidentState, now: string): RunNotification[] {
  const { cluster, check } = state;
  const gone = state.faults.filter((fault) => check && fault.goneSince && clearsAt(fault) <= now);
  state.faults = state.faults.filter((fault) => !gone.includes(fault));
  // An open recovery reports the end of its own fault.
  const cleared = gone.filter((fault) => fault.reported === 'directly' || !openRunFor(state, fault));
  resolveRuns(state, (run) => leftOpen(run, gone) && !leftOpen(run, state.faults));
  const alerts = state.toResolve.splice(0);
  state.resolved.push(
    ...cleared.map((fault) => ({ alert: alertOf(cluster, fault), key: keyOf(fault), at: now })),
    ...alerts.map((alert) => ({ alert, at: now })),
  );
  return [
    ...cleared.map((fault) => faultCleared(cluster, fault, check?.faults ?? [], now)),
    ...(alerts.length > 0 ? [alertsResolved(cluster, alerts, now)] : []),
  ];
}

function report(state: IncidentState, now: string): RunNotification[] {
  const { cluster, check } = state;
  return state.faults.flatMap((fault) => {
    const found = check?.faults.find((one) => keyOf(one) === keyOf(fault));
    if (!check || !found || fault.reported) return [];
    if (openRunFor(state, fault) ?? state.runs.find((run) => leftOpen(run, [fault]))) {
      fault.reported = 'by-run';
      return [];
    }
    if (mustWait(fault, check, now)) return [];
    fault.reported = 'directly';
    return faultFound(cluster, fault, found.details, now);
  });
}

function openRunFor({ runs, check }: IncidentState, fault: TrackedFault) {
  return runs.find((run) => !run.ended && run.id === check?.run?.id && isRepairedBy(run, fault));
}

/** Whether the run has ended, and its alert is about one of these faults. */
function leftOpen(run: TrackedRun, faults: TrackedFault[]): boolean {
  return faults.some((fault) => isRepairedBy(run, fault) && fault.since <= (run.checkedAt ?? ''));
}

function mustWait(fault: TrackedFault, { run, missing }: CheckSummary, now: string): boolean {
  if (missing === 'worker' && !fault.confirmed) return true;
  // A recovery stops and restarts components on purpose.
  if (run?.changing) return true;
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
  if (check?.missing === 'worker' && faults.some(({ reported, confirmed }) => !reported && !confirmed))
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
    ...state.resolved.map(({ at }) => after(at, flappingMs)),
  ];
  return times.filter((time) => time > now).toSorted()[0];
}

function isOpen({ faults, runs, toResolve }: IncidentState): boolean {
  return faults.length + runs.length + toResolve.length > 0;
}

/** `goneSince` is when a check started, so it is in the past. */
function clearsAt({ goneSince = '', flapping }: TrackedFault): string {
  return flapping ? after(goneSince, flappingMs) : goneSince;
}

function after(time: string, ms: number): string {
  return new Date(Date.parse(time) + ms).toISOString();
}
