import type { Managed } from '../platform/cluster-api.ts';

/** Per-cluster settings for etcd recoveries. Durations are in milliseconds. */
export interface EtcdPolicy extends Managed {
  /** How long a fault must be observed before it counts. The operator needs up to two minutes to detect one. */
  seenForMs: number;
  /** How long quorum must be lost, with every master up, before a restore. Longer than a restart takes. */
  quorumAwayForMs: number;
  /** How long the operator has to recover the cluster on its own before a recovery is proposed. */
  operatorGraceMs: number;
  /** A rollout blocked only by the broken member counts as stalled after this long without progress. */
  rollOutStandstillMs: number;
  /** How long to wait for an upgrade, a rollout or a machine config update to finish. */
  patienceMs: number;
  /** How long the Machine's status may lag behind its node. */
  machinePatienceMs: number;
  /** How many Raft entries a survivor may lag. */
  raftGapAtMost: number;
  /** Keep the member after an address change. Off by default because the platform vendor does not document it. */
  inPlace: boolean;
}

export const defaultEtcdPolicy: EtcdPolicy = {
  seenForMs: 2 * 60_000,
  quorumAwayForMs: 10 * 60_000,
  operatorGraceMs: 3 * 60_000,
  rollOutStandstillMs: 5 * 60_000,
  patienceMs: 30 * 60_000,
  machinePatienceMs: 20 * 60_000,
  raftGapAtMost: 1_000,
  inPlace: false,
};
