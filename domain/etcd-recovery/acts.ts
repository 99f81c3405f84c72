import type { ActResult } from '../run/acts.ts';
import type { RemediatorActs } from '../run/remediators/acts.ts';
import type { EtcdPins } from './plan/pins.ts';

/** Every activity receives the approved plan parameters and derives nothing itself. */
export interface EtcdActInput {
  cluster: string;
  pins: EtcdPins;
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
export interface EtcdActs extends RemediatorActs {
  /** Takes a snapshot through the executor and verifies it there. Reuses this run's verified snapshot, if any. */
  takeSnapshot(input: EtcdActInput): Promise<ActResult & SnapshotTaken>;
  /** Copies the snapshot to the worker's host, encrypting it in transit, and applies the retention policy. */
  copySnapshot(input: EtcdActInput & { snapshot: SnapshotTaken }): Promise<ActResult & { path: string }>;
  /** Removes the manifest, waits for the containers to exit, quarantines the data, and restores the manifest. */
  quarantineEtcd(input: EtcdActInput): Promise<ActResult & { directory: string }>;
  /** Throws `MemberRemoved` if the member was removed, because its data must never be restored. */
  restoreEtcd(input: EtcdActInput): Promise<ActResult>;
  renewCertificates(input: EtcdActInput): Promise<ActResult>;
  /**
   * Removes the member by ID through the executor, if its ID and peer URL still match the plan. All survivors must
   * confirm the removal; throws `MembershipUnclear` if they disagree.
   */
  removeMember(input: EtcdActInput): Promise<ActResult>;
  /** Sets the approved member's peer URLs to `to`: the plan's new URL, or the old ones for a rollback. */
  updateMember(input: EtcdActInput & { to: string[] }): Promise<ActResult>;
  /** Sets `forceRedeploymentReason` to a value with this run's ID. */
  forceRedeployment(input: { cluster: string; pins: Pick<EtcdPins, 'runId'> }): Promise<ActResult>;
}
