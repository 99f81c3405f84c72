import type { Observation } from '../../domain/cluster/observation.ts';
import { describeMovedMasters } from '../address-change/simulated.ts';
import { describeMisconfigurations } from '../configuration/simulated.ts';
import { withCertificates } from '../control-plane-certificates/simulated.ts';
import { describeBlankMasters } from './blank-master.ts';
import { withFunctionalChecks } from './observations/host.ts';
import { observationOf } from './observe.ts';
import type { SimulatedCluster } from './state.ts';

/** The observation of a diagnosis or a scripted runbook. */
export function observeWithHosts(cluster: SimulatedCluster, now: Date): Observation {
  const observation = withCertificates(withFunctionalChecks(observationOf(cluster, now)), cluster);
  describeMisconfigurations(observation, cluster);
  describeMovedMasters(observation, cluster);
  describeBlankMasters(observation, cluster);
  return observation;
}
