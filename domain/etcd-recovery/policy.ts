/** Tunables of one cluster's recoveries of etcd. Durations in milliseconds. */
export interface EtcdPolicy {
  /** How long a fault must have been seen before it counts. The operator itself needs up to two minutes to notice one. */
  seenForMs: number;
  /** How long the quorum must have been away, and every master up, before it is restored: longer than a restart takes. */
  quorumAwayForMs: number;
  /** How long the operator has to heal the cluster by itself before a recovery is proposed. */
  operatorGraceMs: number;
  /** A roll-out that waits for the broken member alone, and has not moved for so long, will not go on by itself. */
  rollOutStandstillMs: number;
  /** How long to wait for what must end first: an upgrade, a roll-out, a new machine configuration. */
  patienceMs: number;
  /** How long the Machine's status may lag behind its node. */
  machinePatienceMs: number;
  /** By how many Raft entries a survivor may be behind. */
  raftGapAtMost: number;
  /** Keep the member after a change of address. The platform's vendor does not document that, so it is off by default. */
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

/** Which encrypted copies of a cluster are kept: the newest few, or those that are younger than this. The newest always is. */
export type SnapshotRetention = { copies: number } | { forMs: number };
