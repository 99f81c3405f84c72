import { setTimeout as wait } from 'node:timers/promises';
import { failure } from '../failure.ts';
import type { WaitOptions } from '../gateway.ts';

/** Waits for `work`. Throws on Ctrl-C, and throws `timeout()` when the timeout expires. */
export async function within<T>(
  { signal, timeoutMs }: WaitOptions,
  work: () => Promise<T>,
  timeout: () => Error,
): Promise<T> {
  const deadline = AbortSignal.timeout(timeoutMs);
  const result = work().then((value) => ({ value }));
  const ended = await untilAborted(result, signal ? AbortSignal.any([signal, deadline]) : deadline);
  if (ended) return ended.value;
  throw signal?.aborted ? cancelled() : timeout();
}

/** The result of `work`, or undefined as soon as the signal is aborted. */
export async function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const onAbort = () => resolve(undefined);
  if (signal.aborted) onAbort();
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([work, promise]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** Sleeps, and returns early without throwing if the signal is aborted. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  await wait(ms, undefined, { signal }).catch(() => undefined);
}

export function cancelled(what = 'Canceled.', next?: string): Error {
  return failure('Cancelled', { what, next });
}
