import type { Observation } from '../../cluster/observation.ts';
import { known } from '../../cluster/reading.ts';
import { isCause } from '../causes/causes.ts';
import { diagnose } from '../diagnose.ts';
import type { Finding } from '../finding.ts';

/** Every step and check of a plan asks about the same observation. */
const diagnosed = new WeakMap<Observation, Finding[]>();

/** The causes that a repair is planned from and verified against. Leftovers do not matter to it, so no run is open. */
export function causesIn(observation: Observation): Finding[] {
  const findings =
    diagnosed.get(observation) ??
    diagnose(observation, known({ runs: [], leaseWatched: false }, 'not checked'));
  diagnosed.set(observation, findings);
  return findings.filter((one) => isCause(one) && one.severity !== 'info');
}
