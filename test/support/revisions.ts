import { describeRollout } from '../../activities/simulator/observations/rollout.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import type { NodeRevisions, StaticPodOperator } from '../../domain/cluster/platform-view.ts';
import { existing } from '../../domain/cluster/reading.ts';
import { healthyObservation, observedAt, secondsAfter } from './observations.ts';

/** Revision 9 of the API server is stuck on master-1, where its installer has failed nine times. */
export interface StuckCluster {
  observation: Observation;
  operators: StaticPodOperator[];
  operator: StaticPodOperator;
  status: NodeRevisions;
}

export type StuckChange = (cluster: StuckCluster) => unknown;

export function stuckCluster(change?: StuckChange, observation = healthyObservation()): StuckCluster {
  describeRollout(observation, { revision: 9, stuckOn: 'master-1' });
  const operators = existing(observation.platform.operators)!;
  const operator = operators[0]!;
  const status = operator.nodeStatuses.find(({ nodeName }) => nodeName === 'master-1')!;
  const cluster = { observation, operators, operator, status };
  change?.(cluster);
  return cluster;
}

export function minutesAgo(minutes: number): string {
  return secondsAfter(observedAt, -60 * minutes);
}

/** Removes the failures, which leaves a normal rollout on master-1. */
export function installNormally({ operator }: StuckCluster): void {
  operator.conditions = [];
  operator.nodeStatuses = operator.nodeStatuses.map(({ nodeName, currentRevision, targetRevision }) => ({
    nodeName,
    currentRevision,
    targetRevision,
    lastFailedRevision: 0,
  }));
}
