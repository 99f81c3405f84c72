import { setTimeout as sleep } from 'node:timers/promises';

/** Frequent enough for times in seconds, and rare enough not to slow the cluster. */
const EVERY_MS = 400;

/** Samples, oldest first. Collection continues until disposal. */
export interface Sampling<T> extends AsyncDisposable {
  samples: readonly (T & { at: number })[];
}

/** Polls independently of the run. `probe` must not throw. */
export function sampling<T extends object>(probe: () => Promise<T>): Sampling<T> {
  const samples: (T & { at: number })[] = [];
  const stop = new AbortController();
  const work = (async () => {
    while (!stop.signal.aborted) {
      const at = Date.now();
      samples.push({ at, ...(await probe()) });
      await sleep(EVERY_MS, undefined, { signal: stop.signal }).catch(() => {});
    }
  })();
  return {
    samples,
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await work;
    },
  };
}

/** The time from which every sample was healthy; undefined if the last one was not. */
export function healthySince(samples: readonly { at: number; whole: boolean }[]): number | undefined {
  return samples[samples.findLastIndex(({ whole }) => !whole) + 1]?.at;
}
