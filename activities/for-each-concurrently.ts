/** Processes up to `concurrency` items at a time. After an error, no new item starts and running ones are awaited. */
export async function forEachConcurrently<T>(
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  const drainQueue = async () => {
    try {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await work(next);
    } catch (error) {
      waiting.length = 0;
      throw error;
    }
  };
  const results = await Promise.allSettled(Array.from({ length: Math.max(1, concurrency) }, drainQueue));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed) throw failed.reason;
}
