import type { RunNotification } from '../notifications/notification.ts';
import { nodeRunId } from '../run/run.ts';
import { type CheckSummary, couldSee, type Fault, keyOf } from './check-summary.ts';

/** What is wrong with one cluster, and what has been reported. All times are ISO 8601. */
export interface IncidentState {
  cluster: string;
  faults: TrackedFault[];
  /** Recoveries that have sent a notification, and are open or have left an alert open. */
  runs: TrackedRun[];
  /** Alerts of runs that are to be resolved. */
  toResolve: string[];
  /** Recently resolved alerts, with the key of their fault. */
  resolved: { alert: string; key?: string; at: string }[];
  /** The latest check, unless a run has ended since. */
  check?: CheckSummary;
  /** A check that started before this time is outdated. */
  asOf: string;
  /** When a schedule, an alert or a run last sent an update. */
  heardAt: string;
  recheckAt?: string;
}

export interface TrackedFault extends Fault {
  since: string;
  /** `by-run`: a recovery's notification has described it. */
  reported?: 'directly' | 'by-run';
  /** More than one check has found it. */
  confirmed?: true;
  /** It came back soon after it had cleared. */
  flapping?: true;
  goneSince?: string;
}

export interface TrackedRun {
  id: string;
  runbook: string;
  node?: string;
  alerts: string[];
  /** It ended, and the fault remained. */
  ended?: true;
  /** The first check after its end. The run has said nothing about a fault that is found later. */
  checkedAt?: string;
}

export type IncidentUpdate = { check: CheckSummary } | { notice: RunNotification } | { recheck: true };

/** What other workflows and activities read from the workflow's description, which needs no worker. */
export interface IncidentMemo {
  /** A check with this fingerprint need not be sent. */
  fingerprint: string;
  /** When the oldest fault that is still present was first found. Empty if there is none. */
  since: string;
  resolved: string[];
}

/** A fault that returns within this time is flapping, and must then be absent this long before it clears. */
export const flappingMs = 30 * 60_000;

export function incidentWorkflowId(cluster: string): string {
  return `incident/${cluster}`;
}

export function newIncident(cluster: string, now: string): IncidentState {
  return { cluster, faults: [], runs: [], toResolve: [], resolved: [], asOf: '', heardAt: now };
}

/** Changes `state`. Updates can arrive twice or out of order. */
export function applyUpdate(state: IncidentState, update: IncidentUpdate, now: string): void {
  if ('check' in update) applyCheck(state, update.check, now);
  else if ('notice' in update) applyNotice(state, update.notice, now);
  else state.recheckAt = now;
}

export function isRepairedBy(
  run: Pick<TrackedRun, 'runbook' | 'node'>,
  { runbook, node }: Pick<Fault, 'runbook' | 'node'>,
): boolean {
  return run.runbook === runbook && (run.node === undefined || node === undefined || run.node === node);
}

function applyCheck(state: IncidentState, check: CheckSummary, now: string): void {
  if (check.at <= state.asOf) return;
  Object.assign(state, { check, asOf: check.at }, check.source !== 'recheck' && { heardAt: now });
  delete state.recheckAt;
  state.faults = state.faults.flatMap((fault) => afterCheck(fault, check) ?? []);
  for (const { details: _, ...fault } of check.faults) {
    if (state.faults.some((known) => keyOf(known) === keyOf(fault))) continue;
    const flapping = state.resolved.some(({ key }) => key === keyOf(fault));
    state.faults.push({ ...fault, since: check.at, ...(flapping && { flapping }) });
  }
  for (const run of state.runs) if (run.ended) run.checkedAt ??= check.at;
  resolveRuns(state, (run) => (run.ended ? isRepaired(run, check) : hasVanished(run, check)));
}

function afterCheck(fault: TrackedFault, check: CheckSummary): TrackedFault | undefined {
  const { goneSince = check.at, ...present } = fault;
  const { details: _, ...found } = check.faults.find((one) => keyOf(one) === keyOf(fault)) ?? {};
  if ('code' in found) return { ...present, ...found, confirmed: true };
  if (!couldSee(check, fault)) return present;
  if (!fault.reported) return undefined;
  const remains = check.critical.includes(keyOf(fault)) || check.faults.some((one) => continues(one, fault));
  return remains ? present : { ...fault, goneSince };
}

/** A partial repair or new evidence can change the code of a finding, although the component is still broken. */
function continues(found: Fault, { node, runbook, headline }: Fault): boolean {
  if (found.node !== node) return false;
  return found.headline === headline || (runbook !== undefined && found.runbook === runbook);
}

function isRepaired({ runbook }: TrackedRun, { critical, runbooks, missing }: CheckSummary): boolean {
  return !missing && critical.length === 0 && !runbooks.some((one) => [runbook, 'Cleanup'].includes(one));
}

/** The run is over and has not said so. Only a recheck decides that, because the message may still be on its way. */
function hasVanished({ id }: TrackedRun, { source, run }: CheckSummary): boolean {
  return source === 'recheck' && run?.id !== id;
}

function applyNotice(state: IncidentState, notice: RunNotification, now: string): void {
  const { run: sender, alerts: { trigger, resolve = [] } = {} } = notice;
  if (!sender) return;
  const { runbook, node } = sender;
  const id = nodeRunId(sender.firstRun);
  const before = state.runs.find((run) => run.id === id);
  if (before?.ended) return;
  const others = (before?.alerts ?? []).filter((alert) => alert !== trigger && !resolve.includes(alert));
  const run = { id, runbook, ...(node !== undefined && { node }), alerts: trigger ? [trigger] : [] };
  state.heardAt = now;
  state.runs = state.runs.filter((one) => one !== before);
  if (notice.event !== 'ended') return void state.runs.push({ ...run, alerts: [...others, ...run.alerts] });
  // A run that was reset or terminated does not know all of its alerts.
  state.toResolve.push(...others);
  applyEnd(state, run, notice);
  state.recheckAt = now;
}

function applyEnd(
  state: IncidentState,
  run: TrackedRun,
  { at, needsSomebody, run: sender }: RunNotification,
): void {
  if (['healed', 'owed', 'resolved'].includes(sender?.status ?? '')) {
    resolveRuns(state, (earlier) => earlier.ended === true && isRepairedBy(run, earlier));
    state.faults = state.faults.filter((fault) => fault.reported !== 'by-run' || !isRepairedBy(run, fault));
  }
  if (needsSomebody) state.runs.push({ ...run, ended: true });
  delete state.check;
  if (at > state.asOf) state.asOf = at;
}

export function resolveRuns(state: IncidentState, isOver: (run: TrackedRun) => boolean): void {
  state.toResolve.push(...state.runs.filter(isOver).flatMap(({ alerts }) => alerts));
  state.runs = state.runs.filter((run) => !isOver(run));
}
