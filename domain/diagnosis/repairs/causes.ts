import type { Observation } from '../../cluster/observation.ts';
import { known } from '../../cluster/reading.ts';
import { isCause } from '../causes/causes.ts';
import { diagnose } from '../diagnose.ts';
import type { Finding } from '../finding.ts';

/** Caches the findings, because every step and check of a plan diagnoses the same observation. */
const diagnosed = new WeakMap<Observation, Finding[]>();

/**
 * The causes that a repair is planned from and verified against. The diagnosis assumes that no run is open, because
 * open runs affect only the findings about leftovers, which a repair does not use.
 */
export function causesIn(observation: Observation): Finding[] {
  const findings =
    diagnosed.get(observation) ??
    diagnose(observation, known({ runs: [], leaseWatched: false }, 'not checked'));
  diagnosed.set(observation, findings);
  return findings.filter((one) => isCause(one) && one.severity !== 'info');
}
