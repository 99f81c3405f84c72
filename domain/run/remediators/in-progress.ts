import { fieldsOf } from '../../approvals/input.ts';
import type { Remediator } from '../../cluster/platform-view.ts';
import { valueAt } from '../../overrides/annotation.ts';

/**
 * The nodes that a NodeHealthCheck has started to remediate: a list or, in older operators, a map keyed by name. A
 * MachineHealthCheck does not report this; it deletes the Machine.
 */
export function remediatedBy(kind: Remediator['kind'], object: unknown): string[] {
  if (kind !== 'NodeHealthCheck') return [];
  const listed = valueAt(object, ['status', 'unhealthyNodes']);
  const started = Array.isArray(listed) ? listed.filter(hasStarted) : [];
  const older = valueAt(object, ['status', 'inFlightRemediations']);
  return [...started.map((node) => valueAt(node, ['name'])), ...Object.keys(older ?? {})].filter(isName);
}

/** Once `conditionsHealthyTimestamp` is set, the remediation is being withdrawn. */
function hasStarted(node: unknown): boolean {
  const { remediations, conditionsHealthyTimestamp } = fieldsOf(node) ?? {};
  return Array.isArray(remediations) && remediations.length > 0 && conditionsHealthyTimestamp === undefined;
}

function isName(name: unknown): name is string {
  return typeof name === 'string' && /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name);
}
