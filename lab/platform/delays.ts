import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '../../lib/atomic-file.ts';
import type { LabSettings } from '../settings.ts';

/** Can change while the lab runs, because the stand-ins read them at every step. */
export interface Delays {
  /** Delay before a Machine's status picks up its node's address. */
  machineFollowsAfterSeconds: number | 'never';
  /** Delay before machine-approver approves a serving CSR. */
  servingApprovedAfterSeconds: number | 'never';
  /** Initial sleep of an installer pod. Unrelated tests shorten it, because each revision runs three installers. */
  installerWaitSeconds: number;
  /**
   * etcd starts only once its ports have no connections, including closed connections, which the kernel keeps for a
   * minute. Unrelated tests disable this. A change reaches the nodes with the next revision.
   */
  etcdWaitsForClosedConnections: boolean;
  /** How long a restarted etcd operator waits for the leader lease of its predecessor. */
  operatorLeaseSeconds: number;
  /** Multiplies the etcd operator's reaction times, which keeps their order. 1 is as measured on the real operator. */
  operatorLagFactor: number;
  /** How long a condition of the etcd operator must last before its ClusterOperator is Degraded. */
  degradedAfterSeconds: number;
  /** etcd disk write latency, as monitoring reports it to the etcd operator. */
  fsyncSeconds: number;
}

/** Realistic values, except for Machines: a provider's controller can take seconds or minutes; the lab's is fast. */
export const DEFAULT_DELAYS: Delays = {
  machineFollowsAfterSeconds: 10,
  servingApprovedAfterSeconds: 0,
  installerWaitSeconds: 30,
  etcdWaitsForClosedConnections: true,
  operatorLeaseSeconds: 154,
  operatorLagFactor: 1,
  // Measured from cause to effect: 10 min 44 s.
  degradedAfterSeconds: 600,
  fsyncSeconds: 0.01,
};

/** For tests that depend on how soon the operator reacts, but not on how long its rollouts take. */
export const SHORT_ROLLOUTS: Partial<Delays> = {
  installerWaitSeconds: 2,
  etcdWaitsForClosedConnections: false,
};

/** For tests that are not about the operator's timing. */
export const SHORT_DELAYS: Partial<Delays> = {
  ...SHORT_ROLLOUTS,
  operatorLeaseSeconds: 20,
  operatorLagFactor: 0.2,
};

export function readDelays(settings: LabSettings): Delays {
  const file = delaysFile(settings);
  if (!existsSync(file)) return DEFAULT_DELAYS;
  return { ...DEFAULT_DELAYS, ...(JSON.parse(readFileSync(file, 'utf8')) as Partial<Delays>) };
}

export function changeDelays(settings: LabSettings, changes: Partial<Delays>): void {
  replaceFileSync(
    delaysFile(settings),
    `${JSON.stringify({ ...readDelays(settings), ...changes }, null, 2)}\n`,
  );
}

/** Resets these delays to their defaults. */
export function resetDelays(settings: LabSettings, ...names: (keyof Delays)[]): void {
  changeDelays(settings, Object.fromEntries(names.map((name) => [name, DEFAULT_DELAYS[name]])));
}

function delaysFile({ dir }: LabSettings): string {
  return join(dir, 'platform.json');
}
