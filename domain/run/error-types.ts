/** `ApplicationFailure.type` of every expected failure, and whether Temporal retries it. */
export const activityErrorTypes = {
  /** The connection to the node failed or was lost, so the script's state is unknown. */
  NodeUnreachable: { retryable: true },
  /** The script returned no result. The next attempt checks its outcome first. */
  OutcomeUnknown: { retryable: true },
  /** The script reported a failure, such as a full disk or a read-only file system. */
  NodeScriptFailed: { retryable: false },
  /** A check immediately before the change found that the state no longer matches the approved plan. */
  PreconditionFailed: { retryable: false },
  /** The node belongs to a different platform than the inventory says, so the script did nothing. */
  WrongPlatform: { retryable: false },
  ApiUnreachable: { retryable: true },
  ApiForbidden: { retryable: false },
  /** No matching CSR yet. */
  CsrNotYetThere: { retryable: true },
  TwoMatchingCsrs: { retryable: false },
  CsrDenied: { retryable: false },
  CsrNotIssued: { retryable: true },
  /** Like `NotYetHealthy`, but the kubelet has no valid certificate of its own, so waiting would not help. */
  IdentityMissing: { retryable: false },
  NotYetHealthy: { retryable: false },
  /** The activity was started outside a workflow, is not part of the approved plan, or needs `approvals` to be set. */
  ActivityNotAllowed: { retryable: false },
  /** The worker does not accept the run's approval, so the run asks for a new one. */
  ApprovalRequired: { retryable: false },
  /** Too much time has passed since the step's safety checks, or the worker has restarted. The step repeats them. */
  RecheckOutdated: { retryable: false },
  /** Recoveries were paused before the activity started. Nothing changed, and the run waits. */
  BrakeOn: { retryable: false },
  /** A run on another Temporal server holds the lock on the masters, or has taken it over. */
  ClusterLocked: { retryable: false },
  /** The override's key was set or modified externally, so it is not overwritten. */
  LeaseForeign: { retryable: false },
  /** The override's deadline passed or its watchdog ended. Nothing would revert the setting, so it is not set. */
  LeaseOver: { retryable: false },
  /** An earlier override on this cluster has not ended yet. */
  LeaseOpen: { retryable: false },
  /** The surviving members disagree about a membership change. They are queried again before anything is repeated. */
  MembershipUnclear: { retryable: true },
  /** The member was removed, so its data must not be restored. */
  MemberRemoved: { retryable: false },
  /** The only obstacle is a Machine whose status still has an old address. */
  MachineNotFollowing: { retryable: false },
  SnapshotNotVerified: { retryable: false },
  /** etcd is still nearly full after compaction, so objects must be deleted manually. */
  LiveObjectsFill: { retryable: false },
  /** The revision that the run forced is stuck too, so the installer's error must be corrected. */
  ForcedRevisionStuck: { retryable: false },
  /** A notification was not delivered, but may be on a retry. */
  NotifierUnreachable: { retryable: true },
  /** The recipient permanently rejected the notification. */
  NotifierRefused: { retryable: false },
  /** The report files could not be written, committed or pushed. */
  ReportNotKept: { retryable: true },
  /** No master has both a member with quorum and room for a snapshot. */
  NoBackupSource: { retryable: true },
  /** A recovery or a pause began, so the backup was stopped. */
  BackupYielded: { retryable: false },
  StorageUnavailable: { retryable: true },
  /** The credentials or permissions are wrong, or the bucket does not exist. */
  StorageRefused: { retryable: false },
  /** A busy worker rejected a health check before it observed anything. The workflow retries it later. */
  WorkerBusy: { retryable: false },
  /** The worker no longer has the approved version of a custom runbook. */
  RunbookChanged: { retryable: false },
  UnknownCluster: { retryable: false },
  UnknownNode: { retryable: false },
} as const;

export type ActivityErrorType = keyof typeof activityErrorTypes;
