import type { ObservationCost } from '../../../domain/cluster/cost.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { raised } from '../../../lib/time-limits.ts';

export interface BudgetLimits {
  apiCalls: number;
  bytes: number;
  /** No call starts after this time. If absent, there is no limit. */
  milliseconds?: number;
}

/** Not retried on another route, which would cost just as much. */
export class BudgetExceeded extends Error {}

/** Limits the cost of one observation, so that a health check every five minutes can never overload the cluster. */
export interface Budget {
  /** Call before each API call. Throws when the limit is reached. */
  spendCall(): void;
  /** Call as response data arrives. Throws when the limit is exceeded. */
  spendBytes(count: number): void;
  /** Switches to new limits. Calls and bytes already spent still count; the timer restarts. */
  allow(limits: BudgetLimits): void;
  cost(): ObservationCost;
}

/** Unlimited by default: mutating activities and polls are bounded by their own timeouts. */
export function createBudget(limits: BudgetLimits = { apiCalls: Infinity, bytes: Infinity }): Budget {
  const startedAt = performance.now();
  let allowed = limits;
  let since = startedAt;
  let apiCalls = 0;
  let bytes = 0;
  let cutShort: string | undefined;
  function stop(limit: string): never {
    cutShort = `the limit of ${limit} was reached`;
    throw new BudgetExceeded(cutShort);
  }
  return {
    spendCall() {
      if (apiCalls >= allowed.apiCalls) stop(`${allowed.apiCalls} API calls`);
      const milliseconds = raised(allowed.milliseconds ?? Infinity);
      if (performance.now() - since > milliseconds) stop(`${milliseconds / 1000} s`);
      apiCalls += 1;
    },
    spendBytes(count) {
      bytes += count;
      if (bytes > allowed.bytes) stop(`${allowed.bytes} bytes`);
    },
    allow(more) {
      allowed = more;
      since = performance.now();
      cutShort = undefined;
    },
    cost: () => ({
      apiCalls,
      bytes,
      milliseconds: Math.round(performance.now() - startedAt),
      ...ifDefined({ cutShort }),
    }),
  };
}
