import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type { ApprovalResponse } from '../domain/approvals/approval.ts';
import type { PauseState, ResumeRequest } from '../domain/approvals/pause.ts';
import type { LatestBackups } from '../domain/backups/backup.ts';
import type { ObservationCost } from '../domain/cluster/cost.ts';
import type { Sighting } from '../domain/cluster/etcd/sighting.ts';
import type { Finding } from '../domain/diagnosis/finding.ts';
import type { Check, HealthVerdict } from '../domain/diagnosis/overview/checks.ts';
import type { Overview } from '../domain/diagnosis/overview/overview.ts';
import type { ChangeReport } from '../domain/diagnosis/what-changed.ts';
import type { IncidentState, IncidentUpdate } from '../domain/incidents/incident.ts';
import type { NotifierKind, RunNotification } from '../domain/notifications/notification.ts';
import type { OverrideState } from '../domain/overrides/state.ts';
import type {
  AbortRequest,
  Outcome,
  RecoveryPause,
  RecoveryRequest,
  ResolveStep,
  RunState,
} from '../domain/run/run.ts';
import type { DeclaredParameters } from '../domain/run/scripted/parameters.ts';
import type {
  FollowUpStatus,
  WatchedCertificate,
} from '../domain/runbooks/kubelet-auth-recovery/follow-up.ts';

/**
 * Messages that every runbook accepts. Each is both a signal and an update with the same payload. The update returns a
 * result or validation error immediately; the signal works from any client, and the server records its sender.
 */
export const approvalSignal = defineSignal<[ApprovalResponse | undefined]>('vote');
export const approvalUpdate = defineUpdate<ApprovalResult, [ApprovalResponse | undefined]>('vote');
export const resolveStepSignal = defineSignal<[ResolveStep | undefined]>('resolveStep');
export const resolveStepUpdate = defineUpdate<string, [ResolveStep | undefined]>('resolveStep');
export const abortSignal = defineSignal<[AbortRequest | undefined]>('abort');
export const abortUpdate = defineUpdate<string, [AbortRequest | undefined]>('abort');

/** Ends a run that is waiting for approval, so that another can start. */
export const supersedeSignal = defineSignal<[AbortRequest | undefined]>('supersede');
export const supersedeUpdate = defineUpdate<string, [AbortRequest | undefined]>('supersede');

/** Carries the names of resolved alerts. The run logs them and rechecks the cluster. */
export const alertsResolvedSignal = defineSignal<[string[] | undefined]>('alertsResolved');

export const stateQuery = defineQuery<RunState>('state');
/** The incident report so far, in Markdown. */
export const reportQuery = defineQuery<string>('report');

/** `Brake` workflow: resumes the cluster's recoveries. */
export const releaseSignal = defineSignal<[ResumeRequest | undefined]>('release');
export const releaseUpdate = defineUpdate<string, [ResumeRequest | undefined]>('release');
export const pauseStateQuery = defineQuery<PauseState>('state');

/** `OverrideLease` workflow: reverts the override now. Anyone may send it, as it only restores the original value. */
export const releasedSignal = defineSignal('released');
export const overrideStateQuery = defineQuery<OverrideState>('state');

/** `OldMemberGuard` workflow. */
export const guardStateQuery = defineQuery<GuardState>('state');

export interface GuardState {
  /** Masters that may still have old data. */
  silent: string[];
  /** Masters that have returned but are not voting members yet. */
  fenced: string[];
  told: string[];
}

/** `KubeletFollowUp` workflow. */
export const followUpStateQuery = defineQuery<FollowUpState>('debt');
/** The node was recovered again and has a new certificate. */
export const recoveredSignal = defineSignal<[{ lent: boolean }]>('recovered');

export interface FollowUpInput {
  cluster: string;
  node: string;
  /** Who requested the original recovery. */
  requester: string;
  /** The kubelet has temporary cluster-admin. Credential finalization starts as soon as it can be removed. */
  lent?: boolean;
  /** The node's own certificate when first observed. */
  first?: WatchedCertificate;
  proposals?: number;
}

export interface FollowUpState extends Omit<FollowUpInput, 'requester'> {
  lent: boolean;
  debt: FollowUpStatus;
  /** The number of recoveries started to complete the follow-up. */
  proposals: number;
}

export interface ApprovalResult {
  have: number;
  need: number;
  sentence: string;
}

/** Result of every runbook. */
export interface RecoveryResult {
  outcome: Outcome;
  state: RunState;
  report: string;
}

/** Input of every runbook. */
export type RecoveryInput = RecoveryRequest;

/** Input of the `ReportCopy` workflow: the run whose report is archived. */
export interface ReportCopyInput {
  cluster: string;
  workflow: string;
  /** The Temporal run ID. */
  run: string;
}

/** Result of the `ListRunbooks` workflow. `errors`: why other runbooks were not loaded. */
export interface RunbookList {
  names: string[];
  errors: string[];
  /** By runbook. Older workers omit this field. */
  parameters?: Record<string, DeclaredParameters>;
}

export interface AccessCheckInput {
  cluster: string;
  /** More clusters of the same task queue, to check in the same activity. */
  others?: string[];
}

export interface EtcdBackupInput {
  cluster: string;
}

export interface HealthCheckInput {
  cluster: string;
  /** Start the matching recovery, which then waits for approval. If false, only check (`cpr diagnose`). */
  propose: boolean;
  /** The trigger source, such as `alertmanager (10.0.0.5)`. Absent for scheduled checks. */
  calledBy?: string;
  /** The names of the firing alerts, for the custom runbooks that are proposed for them. */
  alerts?: string[];
  /** Return a partial result after this time. */
  withinMs?: number;
  /** Started by the cluster's `Incident` workflow, which wants the result. */
  forIncident?: true;
  /** Do not evaluate the runbook, which can take 20 seconds: the caller is about to start it. */
  findingsOnly?: true;
}

/** Sent to a triggered `HealthCheck` when another trigger arrives, possibly for a fault it has not observed yet. */
export const calledAgainSignal = defineSignal<[alerts?: string[]]>('calledAgain');

export interface HealthCheckResult extends ChangeReport {
  cluster: string;
  at: string;
  healthy: boolean;
  /** Older workers omit this field and `checks`. */
  verdict?: HealthVerdict['verdict'];
  checks?: Check[];
  findings: Finding[];
  /** Absent if the cluster could not be observed, and in the results of earlier releases. */
  overview?: Overview;
  /** Since when every scheduled check has found a problem this severe. Absent if healthy or unknown. */
  since?: string;
  /** Since when every scheduled check has found an outage. */
  outageSince?: string;
  /** Baseline for the next check. Present only if this check inspected the etcd members and the operator. */
  etcd?: { sighting?: Sighting };
  /** The runbook that was changing the cluster during this check. */
  duringRun?: string;
  /** The open recovery, and whether this check started it. */
  recovery?: {
    workflowId: string;
    started: boolean;
    sentence: string;
    /** Set if the run is of a custom runbook that is proposed for these findings. */
    custom?: { runbook: string; findings: string[] };
  };
  /** Why no recovery was started although a runbook applies: it would be refused, or was recently declined. */
  notProposed?: string;
  /** Absent if the cluster has no storage for backups, or it could not be read. */
  backups?: LatestBackups;
  /** Recoveries of the cluster are paused: a run would request approval but make no changes. */
  paused?: RecoveryPause;
  /** The cluster's `Incident` workflow is open, so the next scheduled check reports to it even if it finds nothing. */
  incident?: true;
  cost: ObservationCost;
}

/** Input of the `Incident` workflow. `state` and pending `updates` are passed on when it continues as new. */
export interface IncidentInput {
  cluster: string;
  state?: IncidentState;
  updates?: IncidentUpdate[];
}

export const incidentSignal = defineSignal<[IncidentUpdate]>('update');

export interface TerminationWatchInput {
  cluster: string;
  /** The recovery's first Temporal run ID. */
  firstRun: string;
  /** Notifier names from the inventory. */
  names: string[];
  keepReport?: true;
}

/** The memo of a scheduled check that found no fault. */
export const healthyMemo = 'healthy';
export type HealthyCheck = Pick<HealthCheckResult, 'cluster' | 'at' | 'cost' | 'backups'>;

/** Input of the `Notification` workflow. */
export interface NotificationInput {
  notice: RunNotification;
  /** Notifier names from the inventory. Defaults to the cluster's notifiers. */
  names?: string[];
  /** After this time, the message is stale and is no longer sent. Defaults to one day. */
  goodForMs?: number;
  /** Set by earlier releases, whose runs resolved their alerts: a trigger may arrive after this message. */
  mayOvertake?: true;
}

/** `not-needed`: the run ended in the meantime, or this notifier kind does not receive this event. */
export interface Delivery {
  name: string;
  /** Absent if no worker resolved the notifier. */
  kind?: NotifierKind;
  state: 'arrived' | 'not-needed' | 'failed';
  because?: string;
}

export const runbookQueue = 'runbooks';

/** Recoveries, notifications and commands overtake a backlog of scheduled checks, which have the default priority, 3. */
export const urgent = { priorityKey: 1 };

/** The clusters on each shared task queue. Result of the `SharedQueues` workflow. */
export type ClustersByQueue = Record<string, string[]>;

/** A workflow cannot read the inventory, so the worker defines this global in the workflow code that it loads. */
export const sharedQueuesGlobal = 'cprSharedQueues';

/** Empty outside a workflow. */
export function configuredQueues(): ClustersByQueue {
  return (Reflect.get(globalThis, sharedQueuesGlobal) as ClustersByQueue | undefined) ?? {};
}

/**
 * The task queue for a cluster's activities, served by the workers that have its credentials. A replay does not compare
 * task queues, so an open run follows a change of the inventory with its next activity.
 */
export function clusterQueue(cluster: string, shared = configuredQueues()): string {
  return Object.keys(shared).find((queue) => shared[queue]?.includes(cluster)) ?? `cluster/${cluster}`;
}

export { recoveryWorkflowId } from '../domain/run/run.ts';

/** One pause workflow per cluster. Recoveries are paused while it is open. */
export function pauseWorkflowId(cluster: string): string {
  return `brake/${cluster}`;
}

/** One triggered check per cluster at a time, however many alerts fire. */
export function triggeredCheckId(cluster: string): string {
  return `alert/${cluster}`;
}

export function healthCheckScheduleId(cluster: string): string {
  return `health-check/${cluster}`;
}
