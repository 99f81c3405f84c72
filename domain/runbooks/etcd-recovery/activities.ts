import type { ActivityResult } from '../../run/activities.ts';
import type { RemediatorActivities } from '../../run/remediators/activities.ts';
import type { EtcdParameters } from './plan/parameters.ts';

/** Every activity receives the approved plan parameters and derives nothing itself. */
export interface EtcdActivityInput {
  cluster: string;
  pins: EtcdParameters;
}

export interface SnapshotTaken {
  /** The path on the executor. */
  path: string;
  sha256: string;
  bytes: number;
  /** The revision in the snapshot: at least the cluster's when the snapshot was started. */
  revision: number;
}

/** The mutating activities of EtcdRecovery. Each makes one change and checks first, so it is safe to retry. */
export interface EtcdRecoveryActivities extends RemediatorActivities {
  /** Takes a snapshot through the executor and verifies it there. Reuses this run's verified snapshot, if any. */
  takeSnapshot(input: EtcdActivityInput): Promise<ActivityResult & SnapshotTaken>;
  /** Copies the snapshot to the worker's host, encrypting it in transit, and applies the retention policy. */
  copySnapshot(
    input: EtcdActivityInput & { snapshot: SnapshotTaken },
  ): Promise<ActivityResult & { path: string }>;
  /** Removes the manifest, waits for the containers to exit, and quarantines the data. */
  quarantineEtcd(input: EtcdActivityInput): Promise<ActivityResult & { directory: string }>;
  /** Throws `MemberRemoved` if the member was removed, because its data must never be restored. */
  restoreEtcd(input: EtcdActivityInput): Promise<ActivityResult>;
  renewCertificates(input: EtcdActivityInput): Promise<ActivityResult>;
  /**
   * Removes the member by ID through the executor, if its ID and peer URL still match the plan. All survivors must
   * confirm the removal; throws `MembershipUnclear` if they disagree.
   */
  removeMember(input: EtcdActivityInput): Promise<ActivityResult>;
  /** Adds a learner at the plan's peer URL, starts it on the target and promotes it. */
  addMember(input: EtcdActivityInput): Promise<ActivityResult>;
  /** Sets the approved member's peer URLs to `to`: the plan's new URL, or the old ones for a rollback. */
  updateMember(input: EtcdActivityInput & { to: string[] }): Promise<ActivityResult>;
  /** Sets `forceRedeploymentReason` to a value with this run's ID. */
  forceRedeployment(input: { cluster: string; pins: Pick<EtcdParameters, 'runId'> }): Promise<ActivityResult>;
}
