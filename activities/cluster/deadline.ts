import { timedOut } from '../../domain/cluster/timed-out.ts';

/** A signal that also aborts after `withinMs`, and on disposal, which ends calls that nothing waits for anymore. */
export function createDeadline(signal: AbortSignal, withinMs?: number): { signal: AbortSignal } & Disposable {
  const controller = new AbortController();
  const expire = () => controller.abort(new Error(timedOut));
  const timer = withinMs === undefined ? undefined : setTimeout(expire, withinMs);
  return {
    signal: AbortSignal.any([signal, controller.signal]),
    [Symbol.dispose]() {
      clearTimeout(timer);
      expire();
    },
  };
}
