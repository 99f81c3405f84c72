import type { ActResult } from '../run/acts.ts';
import type { RemediatorActs } from '../run/remediators/acts.ts';
import type { EtcdPins } from './plan/pins.ts';

/** Every act gets the approved pins, and works out nothing by itself. */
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

/** What EtcdRecovery changes. Each act changes one thing, and looks first, so that repeating it is safe. */
export interface EtcdActs extends RemediatorActs {
  /** Takes a snapshot through the executor, and verifies it there. If this run has a verified one, that is returned. */
  takeSnapshot(input: EtcdActInput): Promise<ActResult & SnapshotTaken>;
  /** Copies the snapshot to the worker's host, encrypted on the way, and deletes old copies as the inventory says. */
  copySnapshot(input: EtcdActInput & { snapshot: SnapshotTaken }): Promise<ActResult & { path: string }>;
  /** Takes the manifest away until the containers have ended, moves the data aside, and puts the manifest back. */
  quarantineEtcd(input: EtcdActInput): Promise<ActResult & { directory: string }>;
  /** Throws `MemberRemoved` when the member was removed: its data must never come back. */
  restoreEtcd(input: EtcdActInput): Promise<ActResult>;
  renewCertificates(input: EtcdActInput): Promise<ActResult>;
  /**
   * Removes the member by its id, through the executor, if id and peer URL are still the approved ones. All survivors
   * must confirm it; `MembershipUnclear` when they do not agree.
   */
  removeMember(input: EtcdActInput): Promise<ActResult>;
  /** Gives the approved member the peer URLs `to`: the plan's new one, or its old ones again. */
  updateMember(input: EtcdActInput & { to: string[] }): Promise<ActResult>;
  /** Sets `forceRedeploymentReason` to a value with this run's id. */
  forceRedeployment(input: { cluster: string; pins: Pick<EtcdPins, 'runId'> }): Promise<ActResult>;
}
