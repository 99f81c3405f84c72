import { healthFact } from '../../cluster/health-fact.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { type Evidence, valueOf } from '../../cluster/reading.ts';
import { shortListOf } from '../../text.ts';
import { type DiagnosisContext, type Occurrence, onEachMaster } from '../definition.ts';
import { failedContainerOf, failureOf, isCrashLooping } from '../programs.ts';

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
    const component = part === 'etcd' ? part : 'kube-apiserver';
    const isCrashing = isCrashLooping(failedContainerOf(master, component));
    const subject = part === 'etcd' ? 'etcd' : what;
    return {
      severity: reading.known ? severityOf(master, context) : 'warning',
      ...(isCrashing && { headline: `${subject} on ${master.name} is crash-looping` }),
      sentence: reading.known
        ? `${where} ${failureOf(master, component) ?? describeFailedProbe(master, part, reading.value.detail)}`
        : `${where} could not be checked: ${reading.why}`,
      evidence: [healthFact(where, reading)],
    };
  });
}

function describeFailedProbe(
  { host }: MasterObservation,
  part: 'etcd' | 'apiServer',
  detail: string,
): string {
  const names = part === 'etcd' ? [] : (valueOf(host)?.failingReadyChecks ?? []);
  const checks = names.length === 0 ? '' : `. Failing /readyz checks: ${shortListOf(names)}`;
  return `is unhealthy: ${detail}${checks}`;
}

/** The health of each API server, as probed on its own master. */
export function apiServerFacts(masters: MasterObservation[]): Evidence[] {
  return masters.map(({ name, apiServer }) => healthFact(`API server on ${name}`, apiServer));
}
