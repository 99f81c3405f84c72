import { CancellationScope, condition } from '@temporalio/workflow';
import type { Run } from '../run/run.ts';
import { isAborted } from '../run/stop.ts';

/** Cancelable work, usually an observation, that runs in the background. */
export interface Looking<T> {
  result?: { value: T } | { failed: unknown };
  stop: () => void;
}

export function beginLook<T>(look: () => Promise<T>): Looking<T> {
  const scope = new CancellationScope();
  const looking: Looking<T> = { stop: () => scope.cancel() };
  void scope.run(look).then(
    (value) => (looking.result = { value }),
    (failed: unknown) => (looking.result = { failed }),
  );
  return looking;
}

/**
 * Returns the result of the work, or undefined as soon as the run is aborted. Without a worker, an activity can take
 * minutes, and an abort must not wait for it. Rethrows errors from the work.
 */
export function unlessAborted<T>(run: Run, look: () => Promise<T>): Promise<{ value: T } | undefined> {
  return unless(() => isAborted(run), look);
}

/** Like `unlessAborted`, for any stop condition. */
export async function unless<T>(
  isOver: () => boolean,
  look: () => Promise<T>,
): Promise<{ value: T } | undefined> {
  const looking = beginLook(look);
  await condition(() => looking.result !== undefined || isOver());
  if (isOver()) {
    looking.stop();
    return undefined;
  }
  const { result } = looking;
  if (result && 'failed' in result) throw result.failed;
  return result;
}
