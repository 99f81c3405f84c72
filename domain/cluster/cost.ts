import { classifyReleased } from './released-reasons.ts';

/** The cost of the observation, and whether a limit cut it short. Counted by the connections. */
export interface ObservationCost {
  apiCalls: number;
  bytes: number;
  milliseconds: number;
  /** The limit that stopped the observation early, leaving some readings unknown. */
  cutShort?: string;
  /** Set if the limit in `cutShort` was the user's timeout. */
  timedOut?: true;
}

/** Added to the cost if the user's timeout ended the observation. */
export const endedByTimeout = { cutShort: 'the diagnosis timed out', timedOut: true } as const;

export function hasTimedOut({ timedOut, cutShort = '' }: ObservationCost): boolean {
  return timedOut ?? classifyReleased(cutShort).reason === 'TimedOut';
}

/** The cost that a health check reports if its observation failed. Every release uses these values. */
export const notInspected: ObservationCost = { apiCalls: 0, bytes: 0, milliseconds: 0 };

/** No worker was available, or the cluster is not in the worker's inventory. */
export function wasNotInspected({ cost }: { cost?: Pick<ObservationCost, 'milliseconds'> }): boolean {
  return cost?.milliseconds === notInspected.milliseconds;
}
