import type { ActResult } from '../run/acts.ts';
import type { EtcdSpacePins } from './pins.ts';

export interface SpaceActInput {
  cluster: string;
  pins: EtcdSpacePins;
}

/** The activities of EtcdSpace. Each checks the current state first, so it is safe to retry. */
export interface EtcdSpaceActs {
  /** Takes a snapshot through the executor and verifies it there. Reuses this run's verified snapshot, if any. */
  saveEtcdSnapshot(input: SpaceActInput): Promise<ActResult & { path: string; revision: number }>;
  /** Compacts every member up to the current revision. */
  compactEtcd(input: SpaceActInput): Promise<ActResult>;
  /** Read-only. Throws `LiveObjectsFill`, naming the largest kinds, if live objects alone would fill the quota. */
  proveObjectsFit(input: SpaceActInput): Promise<ActResult>;
  /**
   * Defragments one member with an oversized file: followers first, then the leader. Requires that the others serve a
   * linearizable read, the disk has space for the copy, and no member is being defragmented. `done`: none are left.
   */
  defragmentNext(input: SpaceActInput): Promise<ActResult & { done: boolean }>;
  /** Disarms the NOSPACE alarm once every file is below its quota. */
  disarmNoSpace(input: SpaceActInput): Promise<ActResult>;
  /** Waits until the alarm has stayed clear for `soakMs`, the API has written, and all members have the same hash. */
  proveSpace(
    input: SpaceActInput & { soakMs: number; timeoutMs: number },
  ): Promise<ActResult & { proofs: string[]; outlook: string }>;
}
