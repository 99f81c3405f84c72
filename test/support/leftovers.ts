import { type Observation, type RetainedEtcdData } from '../../domain/cluster/observation.ts';
import { known } from '../../domain/cluster/reading.ts';
import type { Override } from '../../domain/overrides/override.ts';
import type { OverrideReading } from '../../domain/overrides/rules.ts';
import { observedAt, secondsAfter } from './observations.ts';

export const leftoverOverride: Override = {
  target: 'etcd-unsafe-override',
  id: 'lease-1',
  owner: { workflow: 'recovery/lab', run: 'run-1' },
  deadline: secondsAfter(observedAt, 600),
};

/** Adds a temporary override. Each test decides whether its watchdog is running. */
export function addOverride(
  observation: Observation,
  back = 'the key is removed, along with its field',
): void {
  setOverrideReading(observation, { state: 'held', lease: leftoverOverride, back });
}

export function setOverrideReading(observation: Observation, reading: OverrideReading): void {
  observation.lentSettings = [
    { target: leftoverOverride.target, lease: known(reading, 'GET etcds/cluster') },
  ];
}

/** Adds a health check for masters that the given runs have paused. */
export function leavePaused({ platform }: Observation, ...pausedBy: string[]): void {
  const check = {
    kind: 'MachineHealthCheck',
    namespace: 'openshift-machine-api',
    name: 'masters',
    coversMasters: true,
    paused: false,
  } as const;
  platform.remediators = known(
    [{ ...check, ...(pausedBy.length === 0 ? {} : { pausedBy }) }],
    'GET machinehealthchecks, nodehealthchecks',
  );
}

export function retainedEtcdData(change: Partial<RetainedEtcdData> = {}): RetainedEtcdData {
  return {
    kind: 'snapshot',
    runId: '0b1c2d3e4f50',
    path: '/var/lib/etcd-recovery/0b1c2d3e4f50',
    bytes: 110_000_160,
    changedAt: secondsAfter(observedAt, -3 * 86_400),
    ...change,
  };
}
