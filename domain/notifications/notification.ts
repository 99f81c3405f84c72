import type { OutcomeStatus } from '../run/run.ts';

/** The supported notifiers, in the order of docs/notifications.md. */
export const notifierKinds = ['slack', 'teams', 'pagerduty', 'json'] as const;

export type NotifierKind = (typeof notifierKinds)[number];

/** Events that trigger a notification. `paused`: the run has been paused for a long time. */
export type NotificationEvent = 'approval-needed' | 'decision-needed' | 'paused' | 'ended';

/** A service-independent notification about a run. Contains no secrets, approval payloads or recipient addresses. */
export interface RunNotification {
  /** The ID of the sending workflow. It is the same on every retry, so receivers can deduplicate. */
  id: string;
  event: NotificationEvent | 'test';
  /** Repeats an earlier notification that still applies. */
  reminder?: true;
  /** ISO 8601. */
  at: string;
  cluster: string;
  /** Names the cluster, the problem, and what the run is waiting for. */
  sentence: string;
  details: string[];
  /** The deadline, in ISO 8601. */
  until?: string;
  /** The command to run next. */
  command?: string;
  /** The run is waiting for a person, or it ended with the fault unresolved and no one chose that outcome. */
  needsSomebody: boolean;
  run?: NotifiedRun;
}

interface NotifiedRun {
  runbook: string;
  workflowId: string;
  runId: string;
  /** Unchanged by a Reset. */
  firstRun: string;
  /** The outcome, once the run has ended. */
  status?: OutcomeStatus;
}

/** A notification plus the URL of the run's page, if the Web UI address is known. */
export type Message = RunNotification & { page?: string };

/** The ID of the workflow that sends a notification. The timestamp keeps it unique, even after a Reset. */
export function notificationId(cluster: string, run: string, event: string, at: string): string {
  return `${notificationIdPrefix(cluster)}${run}/${event}/${at}`;
}

/** The ID prefix shared by all notifications for a cluster. */
export function notificationIdPrefix(cluster: string): string {
  return `notification/${cluster}/`;
}
