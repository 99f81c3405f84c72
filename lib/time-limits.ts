/** What `--timeout` sets for the whole process, because a command works on one cluster. A worker uses the defaults. */
interface TimeLimits {
  /** Multiplies the limits of connections, API calls, node scripts and the commands in those scripts. An integer. */
  factor: number;
  /** Called if a master has not answered in the usual time, and cpr keeps waiting. */
  onSlow?: (node: string) => void;
}

let current: TimeLimits = { factor: 1 };

/** Applies until the result is disposed of. */
export function useTimeLimits(limits: TimeLimits): Disposable {
  const before = current;
  current = limits;
  return { [Symbol.dispose]: () => void (current = before) };
}

/** A time limit, in any unit, after `--timeout`. */
export function raised(limit: number): number {
  return limit * current.factor;
}

/** Longer than it takes to find that a master is down. */
const SLOW_MS = 15_000;

/** Reports the master as slow unless the result is disposed of in time. */
export function watchForSlowness(node: string): Disposable {
  return setTimeout(() => current.onSlow?.(node), SLOW_MS).unref();
}
