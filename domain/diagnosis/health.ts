import { healthFact } from '../cluster/health-fact.ts';
import type { MasterObservation } from '../cluster/observation.ts';
import type { Evidence } from '../cluster/reading.ts';
import { type DiagnosisContext, type Occurrence, onEachMaster } from './definition.ts';

/** Checks the health of one component, as probed on each master. */
export function unhealthy(
  part: 'etcd' | 'apiServer',
  what: string,
  severityOf: (master: MasterObservation, context: DiagnosisContext) => Occurrence['severity'] = () =>
    'critical',
): (context: DiagnosisContext) => Occurrence[] {
  return onEachMaster(({ master }, context) => {
    const reading = master[part];
    // A master that could not be inspected is a separate finding.
    if (reading.known ? reading.value.healthy : !master.kubelet.known) return undefined;
    const where = `${what} on ${master.name}`;
    return {
      severity: reading.known ? severityOf(master, context) : 'warning',
      sentence: reading.known
        ? `${where} is unhealthy: ${reading.value.detail}`
        : `${where} could not be checked: ${reading.why}`,
      evidence: [healthFact(where, reading)],
    };
  });
}

/** The health of each API server, as probed on its own master. */
export function apiServerFacts(masters: MasterObservation[]): Evidence[] {
  return masters.map(({ name, apiServer }) => healthFact(`API server on ${name}`, apiServer));
}
