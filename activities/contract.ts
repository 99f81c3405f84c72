import type { EtcdObservation } from '../domain/cluster/etcd/observation.ts';
import type { KubeletEvidence } from '../domain/cluster/kubelet-evidence.ts';
import type { Observation } from '../domain/cluster/observation.ts';
import type { Reading } from '../domain/cluster/reading.ts';
import type { OpenWork } from '../domain/diagnosis/entry.ts';
import type { Finding } from '../domain/diagnosis/finding.ts';
import type { QuorumActs } from '../domain/etcd-quorum-restore/acts.ts';
import type { Survey } from '../domain/etcd-quorum-restore/survey.ts';
import type { EtcdPolicy } from '../domain/etcd-recovery/policy.ts';
import type { EtcdSpaceActs } from '../domain/etcd-space/acts.ts';
import type { SpaceMeasured } from '../domain/etcd-space/look.ts';
import type { KubeletActs } from '../domain/kubelet-auth-recovery/acts.ts';
import type { Debt, Watched } from '../domain/kubelet-auth-recovery/debt.ts';
import type { Rung } from '../domain/kubelet-auth-recovery/rungs/rung.ts';
import type { KubeletRestartActs } from '../domain/kubelet-restart/acts.ts';
import type { KubeletsExamined } from '../domain/kubelet-restart/look.ts';
import type { NodeCertificateActs } from '../domain/node-certificates/acts.ts';
import type { AwaitedCertificates } from '../domain/node-certificates/look.ts';
import type { Notice, NotifierKind } from '../domain/notices/notice.ts';
import type { BrakeReading } from '../domain/people/brake.ts';
import type { SignatureVerdict } from '../domain/people/signed-fields.ts';
import type { NodeRef, RunRef } from '../domain/run/acts.ts';
import type { ClosedRecovery } from '../domain/run/damping.ts';
import type { Policy } from '../domain/run/policy.ts';
import type { PriorFaults } from '../domain/run/proof/kubelet.ts';
import type { Verdict } from '../domain/run/verdict.ts';
import type { AccessActivities } from './access/contract.ts';
import type { EtcdActivities } from './etcd/contract.ts';
import type { LeaseActivities } from './lease/contract.ts';

/**
 * The activities that workflows call. Those that observe or act run on the queue `cluster/<name>`, on a worker with
 * that cluster's credentials; decisions and the run history run on `runbooks`. Observe and act send a heartbeat at
 * least every two seconds: after five seconds without one Temporal starts them again.
 *
 * Errors are ApplicationFailures whose `type` is one of `activityErrorTypes`, which also says whether they are retried.
 */
export interface ObserveActivities {
  /**
   * Reads the state of the whole control plane. What cannot be read is `unknown`, and no error. `briefIfWell`: if nothing
   * is wrong, only as much is read as shows that. `beforeRestartOf`: while all else is well, only what speaks against
   * restarting the kubelet on that node.
   */
  observeControlPlane(input: {
    cluster: string;
    briefIfWell?: boolean;
    beforeRestartOf?: string;
  }): Promise<Observation>;
  /** Reads only what the node itself shows, over ssh. */
  observeKubelet(input: NodeRef): Promise<KubeletEvidence>;
  /**
   * The cluster's policy, and the hashes of this worker's node scripts. A plan names these hashes, so that a vote
   * covers the scripts.
   */
  readPolicy(input: {
    cluster: string;
  }): Promise<{ policy: Policy; etcd: EtcdPolicy; scripts: Record<string, string> }>;
  /**
   * Waits until the proof of recovery has held for `soakMs`. After `timeoutMs` it throws `NotYetHealthy` or
   * `IdentityMissing`.
   */
  verifyKubeletRecovery(input: VerifyInput): Promise<VerifyResult>;
  /**
   * Waits until the platform's operators have been settled about the node for `soakMs`. After `timeoutMs` it throws
   * `NotYetHealthy` with what is missing. ClusterOperators in `unwellBefore` need not settle.
   */
  verifyPlatform(
    input: NodeRef & { soakMs: number; timeoutMs: number; unwellBefore?: string[] },
  ): Promise<{ proofs: string[] }>;
}

/**
 * The looks that only one runbook needs, which names it as its `closerLook`. What cannot be read is `unknown`, and no error. `node`: the
 * one that somebody has named.
 */
export interface CloserLooks {
  examineKubelets(input: CloserLookInput): Promise<KubeletsExamined>;
  readAwaitedCertificates(input: CloserLookInput): Promise<AwaitedCertificates>;
  measureEtcdSpace(input: CloserLookInput): Promise<SpaceMeasured>;
  /** `snapshot`: the path of the only one that is looked for. */
  surveyEtcd(input: CloserLookInput & { snapshot?: string }): Promise<Survey>;
}

export interface CloserLookInput {
  cluster: string;
  node?: string;
}

export interface VerifyInput extends RunRef, PriorFaults {
  /** The approved server. The kubelet's own kubeconfig must name it. */
  server: string;
  /** The kubelet's start, ISO 8601. The status of mirror pods must be newer. */
  since: string;
  soakMs: number;
  timeoutMs: number;
  /**
   * `recovered`: identity, lease, Ready and mirror pods are as they should be. `graduated`: also, nothing of ours is
   * left behind. `serving`: as `recovered`, but the kubelet still works with an identity that is not its own.
   */
  stage: Stage;
  /** No durable bootstrap file can be made now, so it is not checked. */
  bootstrapOwed?: true;
}

export type Stage = 'recovered' | 'graduated' | 'serving';

export interface VerifyResult {
  /** One sentence for each proof. */
  proofs: string[];
  evidence: KubeletEvidence;
}

export interface DecideActivities {
  /**
   * `open`: the runs that go on now, from `recoveryHistory`; what belongs to them is not left behind. `etcd`: absent
   * when no look at etcd was made.
   */
  diagnoseObservation(input: {
    observation: Observation;
    open: Reading<OpenWork>;
    etcd?: EtcdObservation;
  }): Promise<Finding[]>;
  /**
   * What still has to be done on a node after a recovery. `first`: the kubelet's own certificate when it was first
   * seen.
   */
  judgeDebt(input: { observation: Observation; node: string; first?: Watched }): Promise<Debt>;
  /**
   * `because`: why restarting the node's kubelet now would endanger the other masters. Absent: it may be restarted.
   * `passes`: another master's API server is only starting.
   */
  objectToRestart(input: {
    observation: Observation;
    node: string;
    rung?: Rung;
    /** Set before cluster-admin is lent, not before a restart. */
    lending?: true;
  }): Promise<{ because?: string; passes?: true }>;
}

/** `decide<name>` for each runbook of the registry; the question is the runbook's own. */
export type RunbookDecisions = Record<`decide${string}`, (question: never) => Promise<Verdict>>;

/**
 * What Temporal itself knows about a cluster: whether its brake is on, and its earlier recoveries, so that a plan that
 * was rejected at 1 a.m. is not proposed again at 1:05.
 */
export interface RunHistoryActivities {
  /** `watchdog`: id of the workflow that ends the cluster's lease. */
  recoveryHistory(input: { workflowId: string; watchdog: string }): Promise<RecoveryHistory>;
  /** Waits until that run has ended, for `forMs` at most. If Temporal does not answer, that is no end. */
  awaitRunOver(input: { workflow: string; run: string; forMs: number }): Promise<{ over: boolean }>;
  /** If the brake cannot be read it is `unknown`, and runs wait as if it were on. */
  readBrake(input: { workflowId: string }): Promise<BrakeReading>;
  /** Waits until the brake's reading differs from `unlike`, for `forMs` at most. Returns the newest reading. */
  awaitBrake(input: { workflowId: string; unlike: BrakeReading; forMs: number }): Promise<BrakeReading>;
}

export interface RecoveryHistory {
  /** The recovery that goes on now. `runId` is its id on the nodes. */
  open?: { runbook: string; runId: string; startedAt: string };
  /** Ended recoveries, newest first, ten at most. Each digest is that of its plan with `proposalRunId` as the run. */
  closed: ClosedRecovery[];
  leaseWatched: boolean;
}

/** Runs on the cluster's queue, since the allowed-signers file is kept beside the cluster's credentials. */
export interface ApproveActivities {
  /**
   * Checks that the signature matches exactly these fields, and that the cluster's allowed-signers file lists its key
   * for `statement.by`. If that file is missing or unreadable, no signature is valid; that is no error.
   */
  verifyStatement(input: VerifyStatementInput): Promise<SignatureVerdict>;
}

export interface VerifyStatementInput {
  cluster: string;
  /** All fields of the statement but the signature. */
  statement: Record<string, string>;
  signature: string;
}

/** Runs on the cluster's queue, since the secrets of webhooks are kept beside the cluster's credentials. */
export interface NotifyActivities {
  /** Tells one of those whom the inventory names. `sent`: false if the run has ended meanwhile, or this kind needs no such message. */
  notify(input: {
    cluster: string;
    name: string;
    notice: Notice;
  }): Promise<{ kind: NotifierKind; sent: boolean }>;
}

/** Runs on the cluster's queue: each worker keeps the reports of its own clusters. */
export interface ReportActivities {
  /** Waits until that run has ended, and writes its report on the worker's host. Written again, nothing changes. */
  keepReport(input: {
    cluster: string;
    workflow: string;
    run: string;
  }): Promise<{ directory: string; files: string[] }>;
}

export type Activities = ObserveActivities &
  CloserLooks &
  ReportActivities &
  LeaseActivities &
  DecideActivities &
  RunbookDecisions &
  EtcdActivities &
  ApproveActivities &
  NotifyActivities &
  AccessActivities &
  KubeletActs &
  KubeletRestartActs &
  NodeCertificateActs &
  EtcdSpaceActs &
  QuorumActs &
  RunHistoryActivities;
