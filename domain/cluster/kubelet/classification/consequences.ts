import type { MasterObservation, Observation } from '../../observation.ts';
import { type Evidence, evidenceFrom, existing, valueOf } from '../../reading.ts';

/**
 * Downstream symptoms of a kubelet that cannot authenticate, in the order users notice them. They are not separate
 * faults: all of them clear once the kubelet recovers.
 */
export function consequencesOf(
  { name, operatorPods }: MasterObservation,
  { platform }: Observation,
): Evidence[] {
  // No operator condition reports these pods: the conditions depend on startTime, which the kubelet sets.
  const installers = (valueOf(operatorPods)?.unacknowledged ?? []).map(
    (pod) =>
      `pod ${pod.namespace}/${pod.name} has not been picked up by the kubelet on ${name} (Pending, no startTime)`,
  );
  const degraded = conditionsMentioning(name, platform.operators).map(
    ({ kind, type, message }) => `operator ${kind} reports ${type}: ${message}`,
  );
  const { pods = [], available, desired } = existing(platform.metal3) ?? {};
  const stuck = pods
    .filter(({ node, terminating }) => node === name && terminating)
    .map(
      (pod) =>
        `metal3 pod ${pod.name} is stuck terminating on ${name}, which blocks its replacement (${available} of ${desired} available)`,
    );
  return [
    ...evidenceFrom(operatorPods.source, installers),
    ...evidenceFrom(platform.operators.source, degraded),
    ...evidenceFrom(platform.metal3.source, stuck),
  ].map(({ fact, source }) => ({ fact: `consequence: ${fact}`, source }));
}

/** Only conditions that mention this node: an operator may be degraded for unrelated reasons. */
export function conditionsMentioning(node: string, operators: Observation['platform']['operators']) {
  return (existing(operators) ?? []).flatMap(({ kind, conditions }) =>
    conditions
      .filter(({ status, message }) => status === 'True' && message.includes(node))
      .map(({ type, message, since }) => ({ kind, type, message, since })),
  );
}
