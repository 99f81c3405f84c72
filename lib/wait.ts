import { setTimeout } from 'node:timers/promises';

/** Waits, or throws immediately when `signal` aborts. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal });
}

/** Waits, or returns immediately when `signal` aborts. */
export async function sleepUnlessAborted(ms: number, signal: AbortSignal | undefined): Promise<void> {
  await sleep(ms, signal).catch(() => {});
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

interface Schedule {
  /** The delay between the end of one attempt and the start of the next. A function gets the attempts so far. */
  everyMs: number | ((tries: number) => number);
  /** Checked after each attempt, so there is always at least one, and none is interrupted. */
  timeoutMs?: number;
  maxTries?: number;
  /** Interrupts the delay, which then throws. */
  signal?: AbortSignal | undefined;
  /** If false, the delay does not keep the process alive. */
  ref?: boolean;
}

interface PollOptions<T> extends Schedule {
  /** Defaults to a truthy result. */
  until?: (result: T) => boolean;
  /** Called before each delay. */
  onWait?: (result: T) => void;
}

/** Repeats `check` until its result is accepted or a limit is reached. Returns the last result in either case. */
export async function poll<T>(check: () => T | Promise<T>, options: PollOptions<T>): Promise<T> {
  const {
    until = Boolean,
    onWait,
    everyMs,
    timeoutMs = Infinity,
    maxTries = Infinity,
    signal,
    ref,
  } = options;
  const deadline = performance.now() + timeoutMs;
  for (let tries = 1; ; tries++) {
    const result = await check();
    if (until(result) || tries >= maxTries || performance.now() >= deadline) return result;
    onWait?.(result);
    await setTimeout(typeof everyMs === 'number' ? everyMs : everyMs(tries), undefined, { signal, ref });
  }
}

/** Repeats `call` while it throws an error that `when` accepts. At a limit, throws the last error. */
export async function retry<T>(
  call: () => Promise<T>,
  { when, ...schedule }: Schedule & { when: (error: unknown) => boolean },
): Promise<T> {
  const [last] = await poll(() => Promise.allSettled([call()]), {
    ...schedule,
    until: ([result]) => result.status === 'fulfilled' || !when(result.reason),
  });
  if (last.status === 'rejected') throw last.reason;
  return last.value;
}

/** A failure that waiting or retrying cannot fix. */
export class PermanentFailure extends Error {}

/** Whether `work` resolves instead of rejecting. */
export async function succeeds(work: Promise<unknown>): Promise<boolean> {
  const [{ status }] = await Promise.allSettled([work]);
  return status === 'fulfilled';
}
