import pLimit from 'p-limit';

/** Processes up to `concurrency` items at a time. After an error, no new item starts and running ones are awaited. */
export async function forEachConcurrently<T>(
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = [];
  await pLimit(Math.max(1, concurrency)).map(items, async (item) => {
    try {
      if (errors.length === 0) await work(item);
    } catch (error) {
      errors.push(error);
    }
  });
  if (errors.length > 0) throw errors[0];
}
