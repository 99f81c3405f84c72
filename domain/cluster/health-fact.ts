import type { Health } from './observation.ts';
import { type Evidence, factOf, type Reading } from './reading.ts';

/** The health of one component of a master, as shown in findings and refusals. */
export function healthFact(what: string, reading: Reading<Health>): Evidence {
  return factOf(reading, what, ({ healthy, detail }) => `${healthy ? 'healthy' : 'unhealthy'} (${detail})`);
}
