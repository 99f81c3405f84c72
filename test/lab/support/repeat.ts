import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { WorkerProcess } from '../../temporal/support/worker-process.ts';

/** Worker options with which every mutating activity runs twice. */
export const repeating = { entry: join(import.meta.dirname, 'repeating-worker.ts') };

export function assertRepeated(workers: WorkerProcess[], activities: string[]): void {
  const repeated = workers.flatMap(({ lines }) => lines.map((line) => line['repeated']));
  assert.deepEqual(
    activities.filter((name) => !repeated.includes(name)),
    [],
    'these activities did not run twice',
  );
}
