/**
 * Runs tasks concurrently. If one fails, aborts the others and throws its error once all have settled, so that nothing
 * keeps running in the background.
 */
export async function together<T extends readonly unknown[]>(
  signal: AbortSignal | undefined,
  tasks: { [K in keyof T]: (signal: AbortSignal) => Promise<T[K]> },
): Promise<T> {
  const failed = new AbortController();
  const either = signal ? AbortSignal.any([signal, failed.signal]) : failed.signal;
  const running = tasks.map(async (work) => {
    try {
      return await work(either);
    } catch (error) {
      failed.abort(error);
      throw error;
    }
  });
  await Promise.allSettled(running);
  failed.signal.throwIfAborted();
  // `map` loses the type of each result.
  return Promise.all(running) as unknown as Promise<T>;
}
