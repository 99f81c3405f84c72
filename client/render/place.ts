import type { TemporalPlace } from '../gateway.ts';

/** "namespace recovery at temporal.prod:7233": the location to show in a not-found error. */
export function whereOf({ namespace, address }: Pick<TemporalPlace, 'namespace' | 'address'>): string {
  return `namespace ${namespace} at ${address}`;
}
