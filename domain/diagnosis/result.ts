import type { EtcdObservation } from '../cluster/etcd/observation.ts';
import type { Observation } from '../cluster/observation.ts';
import type { Finding } from './finding.ts';
import { verdictOf } from './overview/checks.ts';
import { overviewOf } from './overview/overview.ts';
import { whatChanged } from './what-changed.ts';

export type DiagnosisResult = ReturnType<typeof resultOf>;

/** The part of a health check's result that follows from its observations and findings. */
export function resultOf(observation: Observation, findings: Finding[], etcd?: EtcdObservation) {
  const { cluster, at, backups, cost } = observation;
  return {
    cluster,
    at,
    ...verdictOf(observation, findings),
    findings,
    ...whatChanged(observation, findings),
    overview: overviewOf(observation, findings, etcd),
    ...(backups?.latest.known && { backups: backups.latest.value }),
    cost,
  };
}
