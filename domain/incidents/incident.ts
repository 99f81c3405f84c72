import type { AlertSeverity, RunNotification } from '../notifications/notification.ts';
import type { CheckSummary, Fault } from './check-summary.ts';

/** What is wrong with one cluster, and what has been reported. All times are ISO 8601. */
export interface IncidentState {
  cluster: string;
  faults: TrackedFault[];
  /** Recoveries that have sent a notification, and are open or have left something to do. */
  runs: TrackedRun[];
  /** The alerts that were opened in PagerDuty and have not been resolved yet. */
  alerts: OpenAlert[];
  /** Recently cleared faults, with their keys. */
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
  /**
   * How the fault was reported to chat and webhooks. `by-run` means that a recovery reported it, and `repaired` means
   * that the recovery has also reported its repair.
   */
  reported?: 'directly' | 'by-run' | 'repaired';
  /** The key of its alert. */
  alert?: string;
  /** The latest notification from a recovery for this fault. */
  update?: RunNotification;
  /** More than one check has found the fault. */
  confirmed?: true;
  /** The fault returned soon after it had cleared. */
  flapping?: true;
  goneSince?: string;
}

export interface TrackedRun {
  id: string;
  runbook: string;
  node?: string;
  /** The run's latest notification. Absent in state that was stored by release 0.3.0. */
  notice?: RunNotification;
  /** When the first notification about its current wait arrived. */
  waitingSince?: string;
  /** The key of the run's own alert. It has one only if it needs a person and the alert of no fault covers it. */
  alert?: string;
  /** At some point, the alert of a fault covered this run. */
  hadFault?: true;
  ended?: true;
  /** The time of the first check after the run ended. The run's notifications do not apply to faults found later. */
  checkedAt?: string;
}

export interface OpenAlert {
  key: string;
  severity: AlertSeverity;
  escalation?: true;
  /** Identifies the content that was last sent. */
  version?: string;
  sentAt?: string;
}

export type IncidentUpdate = { check: CheckSummary } | { notice: RunNotification } | { recheck: true };

/** What other workflows and activities read from the workflow's description, which needs no worker. */
export interface IncidentMemo {
  /** A check with this fingerprint has nothing new, so it does not need to be sent to the workflow. */
  fingerprint: string;
  /** When the oldest fault that is still present was first found. Empty if there is none. */
  since: string;
  resolved: string[];
  /** The keys of the alerts that should be open. */
  open: string[];
}

/** A fault that returns within this time is flapping, and must then be absent this long before it clears. */
export const flappingMs = 30 * 60_000;

export function incidentWorkflowId(cluster: string): string {
  return `incident/${cluster}`;
}

export function newIncident(cluster: string, now: string): IncidentState {
  return { cluster, faults: [], runs: [], alerts: [], resolved: [], asOf: '', heardAt: now };
}

export function isRepairedBy(
  run: Pick<TrackedRun, 'runbook' | 'node'>,
  { runbook, node, isWarning }: Pick<Fault, 'runbook' | 'node' | 'isWarning'>,
): boolean {
  return (
    run.runbook === runbook &&
    (isWarning ?? (run.node === undefined || node === undefined || run.node === node))
  );
}

/** A person may choose a runbook that the finding does not name, such as MasterReplacement for an unreachable node. */
export function isAbout(run: TrackedRun, fault: Fault): boolean {
  return isRepairedBy(run, fault) || (!fault.isWarning && run.node !== undefined && run.node === fault.node);
}

export function after(time: string, ms: number): string {
  return new Date(Date.parse(time) + ms).toISOString();
}
