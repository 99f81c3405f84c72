import type { Remediator } from '../../cluster/platform-view.ts';
import { valueAt } from '../../overrides/annotation.ts';

interface UnhealthyNode {
  name?: unknown;
  remediations?: unknown;
  /** When set, the remediation is being withdrawn. */
  conditionsHealthyTimestamp?: unknown;
}

/**
 * The nodes that a NodeHealthCheck has started to remediate: a list or, in older operators, a map keyed by name. A
 * MachineHealthCheck does not report this; it deletes the Machine.
 */
export function remediatedBy(kind: Remediator['kind'], object: unknown): string[] {
  if (kind !== 'NodeHealthCheck') return [];
  const listed = valueAt(object, ['status', 'unhealthyNodes']);
  const nodes = Array.isArray(listed) ? (listed as (UnhealthyNode | null)[]) : [];
  const older = valueAt(object, ['status', 'inFlightRemediations']);
  return [...nodes.filter(hasStarted).map((node) => node?.name), ...Object.keys(older ?? {})].filter(isName);
}

function hasStarted(node: UnhealthyNode | null): boolean {
  const { remediations, conditionsHealthyTimestamp } = node ?? {};
  return Array.isArray(remediations) && remediations.length > 0 && conditionsHealthyTimestamp === undefined;
}

function isName(name: unknown): name is string {
  return typeof name === 'string' && /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name);
}
