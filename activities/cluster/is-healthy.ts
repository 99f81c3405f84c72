import type { Observation } from '../../domain/cluster/observation.ts';
import { known } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';

/**
 * Whether a brief observation is sufficient, judged by the diagnosis rules. Changes made by an open run count as
 * findings here, because only Temporal has a record of the run, and so trigger a full observation. A full observation
 * would add nothing about cpr's own token.
 */
export function isHealthy(observation: Observation): boolean {
  if (observation.cost.cutShort !== undefined) return false;
  const nothingOpen = known({ runs: [], leaseWatched: false }, 'not checked');
  return diagnose(observation, nothingOpen).every(
    ({ severity, code }) => severity === 'info' || code === 'OwnTokenEnding',
  );
}
