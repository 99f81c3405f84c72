import type { MasterObservation, Observation } from '../../observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../reading.ts';

/**
 * Downstream symptoms of a kubelet that cannot authenticate, in the order users notice them. They are not separate
 * faults: all of them clear once the kubelet recovers.
 */
export function consequencesOf(master: MasterObservation, { platform }: Observation): Evidence[] {
  return [...installers(master), ...degraded(master, platform), ...metal3(master, platform)].map(
    ({ fact, source }) => ({ fact: `consequence: ${fact}`, source }),
  );
}

/** No operator condition reports these pods: the conditions depend on startTime, which the kubelet sets. */
function installers({ name, operatorPods }: MasterObservation): Evidence[] {
  return (valueOf(operatorPods)?.unacknowledged ?? []).map((pod) => ({
    fact: `pod ${pod.namespace}/${pod.name} has not been picked up by the kubelet on ${name} (Pending, no startTime)`,
    source: operatorPods.source,
  }));
}

function degraded({ name }: MasterObservation, { operators }: Observation['platform']): Evidence[] {
  const facts = conditionsMentioning(name, operators).map(
    ({ kind, type, message }) => `operator ${kind} reports ${type}: ${message}`,
  );
  return evidenceFrom(operators.source, facts);
}

/** Only conditions that mention this node: an operator may be degraded for unrelated reasons. */
export function conditionsMentioning(node: string, operators: Observation['platform']['operators']) {
  const known = valueOf(operators) ?? 'none';
  if (known === 'none') return [];
  return known.flatMap(({ kind, conditions }) =>
    conditions
      .filter(({ status, message }) => status === 'True' && message.includes(node))
      .map(({ type, message, since }) => ({ kind, type, message, since })),
  );
}

function metal3({ name }: MasterObservation, { metal3: reading }: Observation['platform']): Evidence[] {
  const seen = valueOf(reading) ?? 'none';
  if (seen === 'none') return [];
  const stuck = seen.pods.filter(({ node, terminating }) => node === name && terminating);
  return stuck.map((pod) => ({
    fact: `metal3 pod ${pod.name} is stuck terminating on ${name}, which blocks its replacement (${seen.available} of ${seen.desired} available)`,
    source: reading.source,
  }));
}
