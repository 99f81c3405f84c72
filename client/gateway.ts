import type { ApprovalResponse } from '../domain/approvals/approval.ts';
import type { PauseReading, PauseRequest, PauseState, ResumeRequest } from '../domain/approvals/pause.ts';
import type { BackupResult } from '../domain/backups/backup.ts';
import type { Check } from '../domain/check.ts';
import type { AbortRequest, RecoveryRequest, ResolveStep, RunState } from '../domain/run/run.ts';
import type { CheckRef } from '../worker/temporal/scheduled-checks.ts';
import type {
  ApprovalResult,
  Delivery,
  HealthCheckResult,
  HealthyCheck,
  RecoveryResult,
  RunbookList,
} from '../workflows/messages.ts';
import type { GatheredObservation } from './must-gather/gathered-observation.ts';

/**
 * The Temporal operations that commands use, implemented in `temporal/gateway.ts`. Commands do not import the SDK, so
 * `cpr --help` starts fast and tests need no server. Every function throws only `CommandFailure`.
 */
export interface Gateway {
  readonly place: TemporalTarget;
  /** Runs a health check that does not propose a recovery. Throws `NoWorker` if no worker is running. */
  diagnose(cluster: string, options: DiagnoseOptions): Promise<HealthCheckResult>;
  /** The observation from a new health check, or from the earlier one identified by `check`. */
  gather(
    cluster: string,
    options: WaitOptions & { check?: string | undefined },
  ): Promise<GatheredObservation>;
  /** Which workers are not running. Never throws: a queue that cannot be described counts as served. */
  missingWorkers(clusters: readonly string[]): Promise<MissingWorkers>;
  /** The health checks of one cluster or of all, in a few calls regardless of fleet size. Needs no worker. */
  checks(cluster?: string): Promise<Map<string, ClusterChecks>>;
  /**
   * Returns the scheduled checks that found no fault among the latest `count` health checks, by run ID. Needs
   * no worker.
   */
  healthyChecks(count: number): Promise<Map<string, HealthyCheck>>;
  /** The latest health check result; undefined if there is none within retention. Needs no worker. */
  latestCheckResult(checks: ClusterChecks): Promise<HealthCheckResult | undefined>;
  /** Starts a recovery or joins the open one. Throws `AnotherRecoveryOpen` if its runbook or node differs. */
  startRecovery(request: RecoveryRequest, runbook: string): Promise<StartedRun>;
  /**
   * Starts a health check that proposes a recovery, or makes the running one recheck. Needs no worker: the check waits
   * for one, independently of the caller.
   */
  requestHealthCheck(cluster: string, calledBy: string, alerts?: string[]): Promise<{ started: boolean }>;
  /** Tells the cluster's open run and its incident, if any, that these alerts are resolved. */
  notifyAlertsResolved(cluster: string, alerts: string[]): Promise<void>;
  /** The latest recovery of a cluster, open or closed; undefined if there is none within retention. */
  newestRun(cluster: string): Promise<RunSummary | undefined>;
  /** The recovery with this run ID; undefined if there is none within retention. */
  runWithId(cluster: string, runId: string): Promise<RunSummary | undefined>;
  /** Up to 20 retained recoveries of a cluster, newest first. */
  recentRuns(cluster: string): Promise<RunSummary[]>;
  /** Every open recovery in the namespace. */
  openRuns(): Promise<RunSummary[]>;
  /** The retained recoveries that match, newest first. */
  runs(filter: RunFilter): Promise<RunSummary[]>;
  /**
   * The workflow IDs of all recoveries and pauses. The list can be up to a second out of date. Undefined if
   * there are too many to list.
   */
  retainedWorkflowIds(): Promise<Set<string> | undefined>;
  /** The IDs of the open workflows that wait for an old master to return, in all clusters. */
  openGuardIds(): Promise<string[]>;
  /** The state of an open run; needs a worker. */
  state(run: RunRef): Promise<RunState>;
  /** What an open run last stored, for when no worker responds. Undefined if it has stored nothing. */
  storedState(run: RunRef): Promise<RunState | undefined>;
  /** The result of a closed run; needs a worker only if the run was terminated. */
  result(run: RunRef): Promise<RecoveryResult>;
  /** The interim report of an open run; needs a worker. */
  report(run: RunRef): Promise<string>;
  /** Returns a message instead of the run's response if the approval had to be sent as a signal. */
  respond(run: RunRef, response: ApprovalResponse): Promise<ApprovalResult | string>;
  resolve(run: RunRef, decision: ResolveStep): Promise<string>;
  abort(run: RunRef, request: AbortRequest): Promise<string>;
  /** Ends a run that is waiting for approval, so that another can start. */
  supersede(run: RunRef, request: AbortRequest): Promise<string>;
  /** The custom runbooks of the cluster's worker. */
  customRunbooks(cluster: string, options: WaitOptions): Promise<RunbookList>;
  /** Sends a test notification to each of the cluster's targets and waits for the results. */
  testNotifiers(cluster: string, options: WaitOptions & { by: string }): Promise<Delivery[]>;
  /** The latest failed delivery of each target, for one cluster or for all. Needs no worker. */
  undelivered(cluster?: string): Promise<Undelivered[]>;
  /** Starts a backup, or joins the one that this started earlier, and waits for it. `signal` ends only the waiting. */
  backUp(
    cluster: string,
    options: { signal: AbortSignal; pollMs: number; onProgress: (status: string) => void },
  ): Promise<BackupResult>;
  pauses: PauseGateway;
  /** The scheduled health check. */
  schedule: ScheduleGateway;
  backupSchedule: ScheduleGateway;
  searchAttributes: SearchAttributeGateway;
  /** Whether a workflow with this ID is open. Needs no worker. */
  isOpen(workflowId: string): Promise<boolean>;
  doctor: DoctorGateway;
  close(): Promise<void>;
}

/** The largest fleet whose clusters are queried individually. For more clusters, that takes too long. */
export const MAX_ASKED_ONE_BY_ONE = 50;

export interface MissingWorkers {
  /** No worker runs workflows, which affects every cluster. */
  workflows: boolean;
  /** Those of the requested clusters that no worker serves. */
  clusters: string[];
  /** There are too many task queues, so only the shared ones were checked. */
  isPartial?: true;
}

export interface TemporalTarget {
  address: string;
  namespace: string;
  /** Base URL of the Web UI, if known. */
  webUi?: string;
  /** Where the settings came from, such as "profile prod of the inventory". */
  profile?: string;
  /** The `temporal` CLI invocation for this server. Defaults to `temporal`. */
  cli?: string;
  /** Why this address is used, if none was configured. */
  assumed?: string;
  /** One warning for each connection setting that has no effect. */
  ignored?: string[];
}

export interface WaitOptions {
  signal?: AbortSignal | undefined;
  timeoutMs: number;
}

export interface DiagnoseOptions extends WaitOptions {
  findingsOnly?: boolean;
}

export interface RunRef {
  cluster: string;
  workflowId: string;
  runId: string;
}

export interface RunSummary extends RunRef {
  runbook: string;
  /** The Temporal status: RUNNING, COMPLETED, FAILED, TERMINATED… */
  status: string;
  startedAt: Date;
  closedAt?: Date;
  /** The IncidentState search attribute: `healed`, `refused`… */
  incident?: string;
  /** The RunbookPhase search attribute: `waiting-for-approval`… */
  phase?: string;
}

export interface RunFilter {
  cluster?: string | undefined;
  runbook?: string | undefined;
  /** Only open runs. */
  open?: boolean | undefined;
  limit: number;
}

/** References to a cluster's latest health checks. */
export interface ClusterChecks {
  schedule?: { everyMs: number; paused: boolean; note: string };
  /** Scheduled checks, newest first. The first may still be running, and any may have failed. */
  scheduled: CheckRef[];
  /** When the schedule last started a check. ISO 8601. */
  lastAt?: string;
  /** The latest completed check that was started by `cpr diagnose` or by an alert. */
  diagnosed?: CheckRef;
  /** When that check ended. ISO 8601. */
  diagnosedAt?: string;
}

export interface Undelivered {
  /** ISO 8601. */
  at: string;
  /** Which target failed, and why. */
  sentence: string;
  cluster: string;
  target: string;
  retrying: boolean;
}

export interface StartedRun extends RunRef {
  /** False if the run was already open and was joined. */
  started: boolean;
}

export interface ScheduleGateway {
  /** Creates the schedule, or changes its interval. */
  set(cluster: string, everyMs: number): Promise<'created' | 'changed' | 'already so'>;
  show(cluster: string): Promise<ScheduleView>;
  pause(cluster: string, note: string): Promise<void>;
  resume(cluster: string, note: string): Promise<void>;
  trigger(cluster: string): Promise<void>;
  remove(cluster: string): Promise<void>;
}

export interface SearchAttributeGateway {
  /** The required search attributes that the namespace lacks. */
  missing(): Promise<string[]>;
  /** Throws `NotAuthorized`, with a command for an administrator, if the client lacks permission. */
  register(): Promise<void>;
}

export interface PauseGateway {
  /** Whether recoveries are paused. Needs no worker. */
  read(cluster: string): Promise<PauseReading>;
  /** The full state of an active pause. Needs a worker. */
  state(cluster: string): Promise<PauseState>;
  /**
   * `on already`: recoveries were already paused. `unconfirmed`: no worker has validated the request yet, and runs wait
   * until one does. Throws `RefusedByRun` if the request is invalid.
   */
  pause(request: PauseRequest): Promise<'on' | 'on already' | 'unconfirmed'>;
  resume(cluster: string, release: ResumeRequest): Promise<string>;
}

/** Read-only checks, apart from starting the workflow that runs the worker's access check. */
export interface DoctorGateway {
  /** Checks the server, the connection and the namespace. */
  checkTemporal(): Promise<Check[]>;
  /** The workers that run workflows; undefined if the user may not list them. */
  workers(): Promise<RunningWorker[] | undefined>;
  /** The workers that serve the cluster. */
  workersOf(cluster: string): Promise<RunningWorker[] | undefined>;
  /** The task queues of these clusters. */
  queuesOf(clusters: readonly string[]): Promise<TaskQueue[]>;
  /** Checks access to the cluster from the worker host. */
  checkAccess(cluster: string, options: AccessOptions): Promise<(Check & { cluster?: string })[]>;
}

export interface TaskQueue {
  name: string;
  clusters: string[];
  /** Undefined if the user may not list them. */
  workers: RunningWorker[] | undefined;
}

export interface RunningWorker {
  /** Host and process: `bastion-1/4242`. */
  name: string;
  /** `0.3.0+3f9a0b12`; absent for an older worker. */
  version?: string;
}

export interface ScheduleView {
  cluster: string;
  scheduleId: string;
  everyMs: number;
  paused: boolean;
  note: string;
  /** The result of the latest completed health check, if any. */
  said?: { findings: string[]; recovery?: string; notProposed?: string };
  /** ISO 8601, oldest first. */
  recent: { at: string; workflowId: string }[];
  next: string[];
}

export interface AccessOptions extends WaitOptions {
  /**
   * More clusters on the same task queue to check. Their results have the `cluster` field. The worker may
   * omit any of these clusters.
   */
  others?: string[];
}
