import type { CheckedFindings } from '../../domain/diagnosis/since.ts';
import type { IncidentQuestion, IncidentStep } from '../../domain/incidents/advance.ts';
import type { CheckSummary } from '../../domain/incidents/check-summary.ts';
import type { NotifierKind, RunNotification } from '../../domain/notifications/notification.ts';

/** Runs on the cluster's queue, because webhook secrets are stored with the cluster's credentials. */
export interface NotifyActivities {
  /**
   * Calls one notifier from the inventory. `sent` is false if the message is outdated or this kind skips the event.
   * With `turnInMs`, the service's rate limit requires a second call after that time, with `hasTurn`.
   */
  notify(input: {
    cluster: string;
    name: string;
    notice: RunNotification;
    hasTurn?: true;
  }): Promise<{ kind: NotifierKind; sent: boolean; turnInMs?: number }>;
}

/** These need only Temporal. `taskQueue` is where an `Incident` workflow is started. */
export interface IncidentActivities {
  /** Tells the cluster's incident what has changed. Undefined if there is no incident and no reason to start one. */
  reportCheck(input: {
    cluster: string;
    check: CheckSummary;
    taskQueue: string;
  }): Promise<{ since?: string } | undefined>;
  /** Tells the cluster's incident about a run's notification, so that the fault is not reported twice. */
  reportNotice(input: { notice: RunNotification; taskQueue: string }): Promise<void>;
  advanceIncident(input: IncidentQuestion): Promise<IncidentStep>;
  /** The latest health check that a user or an alert requested. */
  readRequestedCheck(input: { cluster: string }): Promise<CheckedFindings | undefined>;
  /** How a recovery has ended, following resets. For a terminated one, returns its notification. */
  readRunEnd(input: {
    cluster: string;
    firstRun: string;
  }): Promise<{ status: 'open' | 'closed' } | { status: 'terminated'; notice: RunNotification }>;
}
