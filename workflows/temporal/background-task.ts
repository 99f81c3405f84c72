import { CancellationScope, condition } from '@temporalio/workflow';
import { isAborted, type Run } from '../engine/run.ts';

/** Cancelable work, usually an observation, that runs in the background. */
export interface BackgroundTask<T> {
  result?: { value: T } | { failed: unknown };
  stop: () => void;
}

export function startInBackground<T>(work: () => Promise<T>): BackgroundTask<T> {
  const scope = new CancellationScope();
  const task: BackgroundTask<T> = { stop: () => scope.cancel() };
  void scope.run(work).then(
    (value) => (task.result = { value }),
    (failed: unknown) => (task.result = { failed }),
  );
  return task;
}

/**
 * Returns the result of the work, or undefined as soon as the run is aborted. Without a worker, an activity can take
 * minutes, and an abort must not wait for it. Rethrows errors from the work.
 */
export function unlessAborted<T>(run: Run, work: () => Promise<T>): Promise<{ value: T } | undefined> {
  return unless(() => isAborted(run), work);
}

/** Like `unlessAborted`, for any stop condition. */
export async function unless<T>(
  isOver: () => boolean,
  work: () => Promise<T>,
): Promise<{ value: T } | undefined> {
  const task = startInBackground(work);
  await condition(() => task.result !== undefined || isOver());
  if (isOver()) {
    task.stop();
    return undefined;
  }
  const { result } = task;
  if (result && 'failed' in result) throw result.failed;
  return result;
}
