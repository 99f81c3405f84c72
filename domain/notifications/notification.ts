import type { OutcomeStatus } from '../run/run.ts';

/** The supported notifiers, in the order of docs/notifications.md. */
export const notifierKinds = ['slack', 'teams', 'pagerduty', 'json'] as const;

export type NotifierKind = (typeof notifierKinds)[number];

export type AlertSeverity = 'warning' | 'critical';

/** The settings of a target that decide what it receives. */
export interface Audience {
  kind: NotifierKind;
  minSeverity?: AlertSeverity;
  escalations?: boolean;
}

/** The events of a run. `paused`: it has been paused for a long time. `alerts-resolved`: it no longer waits. */
export type NotificationEvent =
  | 'approval-needed'
  | 'decision-needed'
  | 'paused'
  | 'alerts-resolved'
  | 'ended';

/** A service-independent notification about a run or a finding. Contains no secrets, approval payloads or recipient addresses. */
export interface RunNotification {
  /** The ID of the sending workflow. It is the same on every retry, so receivers can deduplicate. */
  id: string;
  /** `alert` goes only to PagerDuty. */
  event: NotificationEvent | 'finding' | 'cleared' | 'alert' | 'test';
  /** Counts as critical if absent. */
  severity?: AlertSeverity;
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
  /** A run is waiting for a person, or a fault remains and no one chose to leave it. */
  needsSomebody: boolean;
  run?: NotifiedRun;
  /** `since`: when it was first found. */
  finding?: { code: string; node?: string; since: string };
  /** The keys of the PagerDuty alerts to open or update, and to resolve. `class`: the event that the trigger reports. */
  alerts?: { trigger?: string; resolve?: string[]; class?: string; escalation?: true };
}

export interface NotifiedRun {
  runbook: string;
  node?: string;
  workflowId: string;
  runId: string;
  /** Unchanged by a Reset. */
  firstRun: string;
  /** The outcome, once the run has ended. */
  status?: OutcomeStatus;
  /** A person has already approved the run's plan, and has probably acknowledged the alert. */
  attended?: true;
  /** The run's severity is `info`, so it opens no alert of its own. */
  needsNoAlert?: true;
  /** The run started under an earlier release and opened its own alert. */
  ownAlert?: true;
}

/** A notification plus its links, if their addresses are known. `page` is the run in the Web UI. */
export type Message = RunNotification & { page?: string; approvalPage?: string };

/** The most useful link is first. */
export function linksOf({
  event,
  alerts,
  run,
  page,
  approvalPage,
}: Message): { url: string; title: string }[] {
  const open = run ? 'Open the run' : 'Open the cluster';
  if (approvalPage === undefined) return page === undefined ? [] : [{ url: page, title: open }];
  return [
    { url: approvalPage, title: (alerts?.class ?? event) === 'approval-needed' ? 'Review the plan' : open },
    ...(page === undefined ? [] : [{ url: page, title: 'Temporal Web UI' }]),
  ];
}

/** The ID of the workflow that sends a notification. The timestamp keeps it unique, even after a Reset. */
export function notificationId(cluster: string, run: string, event: string, at: string): string {
  return `${notificationIdPrefix(cluster)}${run}/${event}/${at}`;
}

/** The ID prefix shared by all notifications for a cluster. */
export function notificationIdPrefix(cluster: string): string {
  return `notification/${cluster}/`;
}

/** The prefix of the keys of a run's alerts. Earlier releases used it as the whole key. */
export function firstAlertOf({ cluster, run, id }: RunNotification): string {
  return `cpr/${cluster}/${run?.firstRun ?? id}`;
}
