import { untilAborted } from '../../lib/wait.ts';
import { failure } from '../failure.ts';
import type { WaitOptions } from '../gateway.ts';

/** Waits for `work`. Throws on Ctrl-C, and throws `timeout()` when the timeout expires. */
export async function within<T>(
  { signal, timeoutMs }: WaitOptions,
  work: Promise<T>,
  timeout: () => Error,
): Promise<T> {
  const deadline = AbortSignal.timeout(timeoutMs);
  const result = work.then((value) => ({ value }));
  const ended = await untilAborted(result, signal ? AbortSignal.any([signal, deadline]) : deadline);
  if (ended) return ended.value;
  throw signal?.aborted ? cancelled() : timeout();
}

export function cancelled(what = 'Canceled.', next?: string): Error {
  return failure('Cancelled', { what, next });
}
