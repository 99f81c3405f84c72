import type { ActivityResult } from '../../run/activities.ts';
import type { EtcdSpaceParameters } from './parameters.ts';

export interface SpaceActivityInput {
  cluster: string;
  pins: EtcdSpaceParameters;
}

/** The activities of EtcdSpace. Each checks the current state first, so it is safe to retry. */
export interface EtcdSpaceActivities {
  /** Takes a snapshot through the executor and verifies it there. Reuses this run's verified snapshot, if any. */
  saveEtcdSnapshot(input: SpaceActivityInput): Promise<ActivityResult & { path: string; revision: number }>;
  /** Compacts every member up to the current revision. */
  compactEtcd(input: SpaceActivityInput): Promise<ActivityResult>;
  /** Read-only. Throws `LiveObjectsFill`, naming the largest kinds, if live objects alone would fill the quota. */
  proveObjectsFit(input: SpaceActivityInput): Promise<ActivityResult>;
  /**
   * Defragments one member with an oversized file: followers first, then the leader. Requires that the others serve a
   * linearizable read, the disk has space for the copy, and no member is being defragmented. `done`: none are left.
   */
  defragmentNext(input: SpaceActivityInput): Promise<ActivityResult & { done: boolean }>;
  /** Disarms the NOSPACE alarm once every file is below its quota. */
  disarmNoSpace(input: SpaceActivityInput): Promise<ActivityResult>;
  /** Waits until the alarm has stayed clear for `soakMs`, the API has written, and all members have the same hash. */
  proveSpace(
    input: SpaceActivityInput & { soakMs: number; timeoutMs: number },
  ): Promise<ActivityResult & { proofs: string[]; outlook: string }>;
}
