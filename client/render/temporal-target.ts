import type { TemporalTarget } from '../gateway.ts';

/** "namespace recovery at temporal.prod:7233": the location to show in a not-found error. */
export function describeTarget({ namespace, address }: TemporalTarget): string {
  return `namespace ${namespace} at ${address}`;
}
