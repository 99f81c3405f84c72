/**
 * Time limits that `--timeout` or a slow master has raised. They apply to the whole process, because a command works on
 * only one cluster. A worker uses the defaults.
 */
interface TimeLimits {
  /** Multiplies the limits of connections, node scripts and the commands in those scripts. An integer. */
  factor: number;
  /** Called if a master has not answered in the usual time, and cpr keeps waiting. */
  onSlow?: (node: string, factor: number) => void;
}

let current: TimeLimits = { factor: 1 };

/** Applies until the result is disposed of. */
export function useTimeLimits(limits: TimeLimits): Disposable {
  const before = current;
  current = limits;
  return { [Symbol.dispose]: () => void (current = before) };
}

/** A time limit, in any unit, for the masters of this command. */
export function raised(limit: number): number {
  return limit * current.factor;
}

/**
 * Like `raised`, but grows with the square root of the factor. It is used for long waits, and for API calls, which all
 * run until their limit if the API server has lost its connection to etcd.
 */
export function raisedGently(limit: number): number {
  return limit * Math.ceil(Math.sqrt(current.factor));
}

/** Ten programs start within this time on a machine for which the default limits are right. */
const USUAL_STARTS_MS = 50;
/** A smaller slowdown is within the margin of the defaults. */
const ADAPTED_FACTORS = { min: 4, max: 10 };

/**
 * Raises the limits according to how long a master took to start ten programs, so that a slow master is not mistaken
 * for a hung one.
 */
export function adaptToSpeed(node: string, startsMs: number): void {
  const factor = Math.min(Math.floor(startsMs / USUAL_STARTS_MS), ADAPTED_FACTORS.max);
  if (!current.onSlow || !(factor >= ADAPTED_FACTORS.min)) return;
  current.factor = Math.max(current.factor, factor);
  current.onSlow(node, current.factor);
}

/** Longer than it takes to find that a master is down. */
const SLOW_MS = 15_000;

/** Reports the master as slow unless the result is disposed of in time. */
export function watchForSlowness(node: string): Disposable {
  return setTimeout(() => current.onSlow?.(node, current.factor), SLOW_MS).unref();
}
