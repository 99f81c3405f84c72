import type { PauseReading } from '../domain/approvals/pause.ts';
import type { SignatureVerdict } from '../domain/approvals/signed-fields.ts';
import type { BackupActivities } from '../domain/backups/backup.ts';
import type { EtcdObservation } from '../domain/cluster/etcd/observation.ts';
import type { KubeletEvidence } from '../domain/cluster/kubelet-evidence.ts';
import type { Observation } from '../domain/cluster/observation.ts';
import type { Reading } from '../domain/cluster/reading.ts';
import type { OpenWork } from '../domain/diagnosis/definition.ts';
import type { Finding } from '../domain/diagnosis/finding.ts';
import type { NodeRef, RunRef } from '../domain/run/activities.ts';
import type { ClosedRecovery } from '../domain/run/damping.ts';
import type { EtcdPolicy } from '../domain/run/etcd-policy.ts';
import type { Policy } from '../domain/run/policy.ts';
import type { PriorFaults } from '../domain/run/postconditions/kubelet.ts';
import type { Verdict } from '../domain/run/verdict.ts';
import type { RenewalActivities } from '../domain/runbooks/control-plane-certificates/activities.ts';
import type { CertificatesInspection } from '../domain/runbooks/control-plane-certificates/observation.ts';
import type { QuorumActivities } from '../domain/runbooks/etcd-quorum-restore/activities.ts';
import type { Inspection } from '../domain/runbooks/etcd-quorum-restore/inspection.ts';
import type { EtcdSpaceActivities } from '../domain/runbooks/etcd-space/activities.ts';
import type { SpaceMeasured } from '../domain/runbooks/etcd-space/observation.ts';
import type { KubeletActivities } from '../domain/runbooks/kubelet-auth-recovery/activities.ts';
import type {
  FollowUpStatus,
  WatchedCertificate,
} from '../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { KubeletStrategy } from '../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import type { KubeletRestartActivities } from '../domain/runbooks/kubelet-restart/activities.ts';
import type { KubeletsInspection } from '../domain/runbooks/kubelet-restart/observation.ts';
import type { NodeCertificateActivities } from '../domain/runbooks/node-certificates/activities.ts';
import type { PendingCertificates } from '../domain/runbooks/node-certificates/observation.ts';
import type { AccessActivities } from './access/contract.ts';
import type { EtcdActivities } from './etcd/contract.ts';
import type { IncidentActivities, NotifyActivities } from './notify/contract.ts';
import type { OverrideActivities } from './overrides/contract.ts';

/**
 * The activities that workflows call. Observing and mutating activities run on the task queue `cluster/<name>`, on a
 * worker with that cluster's credentials; decision and run history activities run on `runbooks`. Observing and mutating
 * activities heartbeat at least every two seconds, and Temporal retries them after five seconds without a heartbeat.
 *
 * Errors are ApplicationFailures with a `type` from `activityErrorTypes`, which also defines whether they are retried.
 */
export interface ObserveActivities {
  /**
   * Reads the state of the entire control plane. Anything unreadable is `unknown`, not an error. `briefIfWell`: on a
   * healthy cluster, read only enough to confirm that. `beforeRestartOf`: if everything else is healthy, read only what
   * could block a kubelet restart on that node.
   */
  observeControlPlane(input: {
    cluster: string;
    briefIfWell?: boolean;
    /** Anything that is not read by then is unknown. */
    withinMs?: number;
    beforeRestartOf?: string;
  }): Promise<Observation>;
  /** Reads only the node's local state, over SSH. */
  observeKubelet(input: NodeRef): Promise<KubeletEvidence>;
  /**
   * Returns the cluster's policy and the hashes of this worker's node scripts. A plan includes the hashes, so that an
   * approval covers the scripts.
   */
  readPolicy(input: {
    cluster: string;
  }): Promise<{ policy: Policy; etcd: EtcdPolicy; scripts: Record<string, string> }>;
  /**
   * Waits until the success criteria have held for `soakMs`. Throws `NotYetHealthy` or `IdentityMissing` after
   * `timeoutMs`.
   */
  verifyKubeletRecovery(input: VerifyInput): Promise<VerifyResult>;
  /**
   * Waits until the platform operators have been stable for the node for `soakMs`. After `timeoutMs`, throws
   * `NotYetHealthy` with the unmet conditions. ClusterOperators in `unwellBefore` are exempt.
   */
  verifyPlatform(
    input: NodeRef & { soakMs: number; timeoutMs: number; unwellBefore?: string[] },
  ): Promise<{ proofs: string[] }>;
}

/**
 * Detailed observations, each needed by only one runbook, which names it in its definition. Anything unreadable is
 * `unknown`, not an error. `node`: the node that the user specified.
 */
export interface DetailedObservations {
  examineKubelets(input: DetailedObservationInput): Promise<KubeletsInspection>;
  readAwaitedCertificates(input: DetailedObservationInput): Promise<PendingCertificates>;
  inspectCertificates(input: DetailedObservationInput): Promise<CertificatesInspection>;
  measureEtcdSpace(input: DetailedObservationInput): Promise<SpaceMeasured>;
  /** `snapshot`: look only for the snapshot at this path. */
  surveyEtcd(input: DetailedObservationInput & { snapshot?: string }): Promise<Inspection>;
}

export interface DetailedObservationInput {
  cluster: string;
  node?: string;
  /** KubeletRestart: the hangs that the run's previous observation found, by node. */
  hangs?: Record<string, string>;
}

export interface VerifyInput extends RunRef, PriorFaults {
  /** The approved server. The kubelet's kubeconfig must point to it. */
  server: string;
  /** The kubelet's start time, in ISO 8601. Mirror pod statuses must be newer. */
  since: string;
  soakMs: number;
  timeoutMs: number;
  /**
   * `recovered`: identity, Lease, Ready condition and mirror pods are healthy. `graduated`: in addition, cpr left
   * nothing behind. `serving`: like `recovered`, but the kubelet still uses an identity that is not its own.
   */
  stage: VerificationLevel;
  /** A non-expiring bootstrap kubeconfig cannot be created now, so it is not checked. */
  bootstrapOwed?: true;
}

export type VerificationLevel = 'recovered' | 'graduated' | 'serving';

export interface VerifyResult {
  /** One sentence per verified condition. */
  proofs: string[];
  evidence: KubeletEvidence;
}

export interface DecideActivities {
  /**
   * `open`: the runs in progress, from `recoveryHistory`; their files and settings are not leftovers. `etcd`: absent if
   * etcd was not observed.
   */
  diagnoseObservation(input: {
    observation: Observation;
    open: Reading<OpenWork>;
    etcd?: EtcdObservation;
  }): Promise<Finding[]>;
  /** Returns the follow-up that a node requires after a recovery. `first`: the kubelet's certificate as first seen. */
  judgeDebt(input: {
    observation: Observation;
    node: string;
    first?: WatchedCertificate;
  }): Promise<FollowUpStatus>;
  /**
   * `because`: why restarting the node's kubelet now would endanger the other masters; absent if the restart is safe.
   * `passes`: the condition is transient, because another master's API server is starting.
   */
  objectToRestart(input: {
    observation: Observation;
    node: string;
    rung?: KubeletStrategy;
    /** Set when checking before a temporary cluster-admin grant rather than before a restart. */
    lending?: true;
  }): Promise<{ because?: string; passes?: true }>;
}

/** One `decide<name>` activity per registered runbook. Each runbook defines its own input type. */
export type RunbookDecisions = Record<`decide${string}`, (question: never) => Promise<Verdict>>;

/**
 * Cluster state that is stored in Temporal: whether recoveries are paused, and earlier recoveries, so that a plan that
 * was rejected at 1 a.m. is not proposed again at 1:05.
 */
export interface RunHistoryActivities extends IncidentActivities {
  /** `watchdog`: ID of the workflow that reverts the cluster's temporary override. */
  recoveryHistory(input: { workflowId: string; watchdog: string }): Promise<RecoveryHistory>;
  /** Waits up to `forMs` for the run to finish. If Temporal does not respond, the run does not count as finished. */
  awaitRunOver(input: { workflow: string; run: string; forMs: number }): Promise<{ over: boolean }>;
  /** If the pause state cannot be read it is `unknown`, and runs wait as if paused. */
  readBrake(input: { workflowId: string }): Promise<PauseReading>;
  /** Waits up to `forMs` for the pause state to differ from `unlike`. Returns the latest state. */
  awaitBrake(input: { workflowId: string; unlike: PauseReading; forMs: number }): Promise<PauseReading>;
}

export interface RecoveryHistory {
  /** The recovery in progress. `runId` is its ID on the nodes. */
  open?: { runbook: string; runId: string; startedAt: string };
  /** Up to ten finished recoveries, newest first. Each plan digest is computed with `proposalRunId` as the run. */
  closed: ClosedRecovery[];
  leaseWatched: boolean;
}

/** Runs on the cluster's queue, because the allowed-signers file is stored with the cluster's credentials. */
export interface ApproveActivities {
  /**
   * Checks that the signature matches exactly these fields, and that the cluster's allowed-signers file lists its key
   * for `statement.by`. If the file is missing or unreadable, every signature is refused; no error is thrown.
   */
  verifyStatement(input: VerifyStatementInput): Promise<SignatureVerdict>;
}

export interface VerifyStatementInput {
  cluster: string;
  /** All fields of the statement except the signature. */
  statement: Record<string, string>;
  signature: string;
}

/** Runs on the cluster's queue: each worker stores the reports for its own clusters. */
export interface ReportActivities {
  /** Waits for the run to finish, then writes its report on the worker's host. Idempotent. */
  keepReport(input: {
    cluster: string;
    workflow: string;
    run: string;
  }): Promise<{ directory: string; files: string[] }>;
}

export type Activities = ObserveActivities &
  DetailedObservations &
  ReportActivities &
  OverrideActivities &
  DecideActivities &
  RunbookDecisions &
  EtcdActivities &
  ApproveActivities &
  NotifyActivities &
  AccessActivities &
  KubeletActivities &
  KubeletRestartActivities &
  NodeCertificateActivities &
  EtcdSpaceActivities &
  QuorumActivities &
  RenewalActivities &
  BackupActivities &
  RunHistoryActivities;
