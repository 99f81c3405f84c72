import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../host/replace-file.ts';
import type { LabSettings } from '../settings.ts';

/** May change while the lab runs: the stand-ins read them at every step. */
export interface Delays {
  /** How late a Machine's status follows its node's address. */
  machineFollowsAfterSeconds: number | 'never';
  /** How late machine-approver approves a serving certificate. */
  servingApprovedAfterSeconds: number | 'never';
  /** How long an installer pod sleeps first. Tests of something else shorten it, since a revision needs three of them. */
  installerWaitSeconds: number;
  /**
   * etcd starts only when no connection to its ports is left, not even a closed one, which the kernel keeps for a minute.
   * Tests of something else leave that out. The next revision brings a change to the nodes.
   */
  etcdWaitsForClosedConnections: boolean;
  /** How long a restarted etcd operator waits for the leader lease of its predecessor. */
  operatorLeaseSeconds: number;
  /** How long a condition of the etcd operator must last before its ClusterOperator is Degraded. */
  degradedAfterSeconds: number;
  /** What a write to etcd's disks takes, as the monitoring tells the etcd operator. */
  fsyncSeconds: number;
}

/**
 * The real ones, but for the Machines: a provider's controller checks them every few seconds or minutes, and the lab's is
 * fast.
 */
export const DEFAULT_DELAYS: Delays = {
  machineFollowsAfterSeconds: 10,
  servingApprovedAfterSeconds: 0,
  installerWaitSeconds: 30,
  etcdWaitsForClosedConnections: true,
  operatorLeaseSeconds: 154,
  // Measured from cause to effect: 10 min 44 s.
  degradedAfterSeconds: 600,
  fsyncSeconds: 0.01,
};

export function readDelays(settings: LabSettings): Delays {
  const file = delaysFile(settings);
  if (!existsSync(file)) return DEFAULT_DELAYS;
  return { ...DEFAULT_DELAYS, ...(JSON.parse(readFileSync(file, 'utf8')) as Partial<Delays>) };
}

export function changeDelays(settings: LabSettings, changes: Partial<Delays>): void {
  replaceFile(delaysFile(settings), `${JSON.stringify({ ...readDelays(settings), ...changes }, null, 2)}\n`);
}

/** Puts these back to what they are in a new lab. */
export function resetDelays(settings: LabSettings, ...names: (keyof Delays)[]): void {
  changeDelays(settings, Object.fromEntries(names.map((name) => [name, DEFAULT_DELAYS[name]])));
}

function delaysFile({ dir }: LabSettings): string {
  return join(dir, 'platform.json');
}
