import pLimit from 'p-limit';
import type { Check } from '../../../domain/check.ts';
import type { DoctorGateway, TaskQueue, WaitOptions } from '../../gateway.ts';

const BATCH_SIZE = 20;
/** Batches run concurrently, because each one takes as long as its slowest cluster. */
const CONCURRENT_BATCHES = 4;

/**
 * Starts the access checks in batches of clusters that share a task queue. If a cluster's result is empty,
 * the caller must check that cluster separately: either its batch failed, or an older worker handled the
 * batch and checked only the first cluster.
 */
export function startAccessBatches(
  doctor: DoctorGateway,
  queues: TaskQueue[],
  options: WaitOptions,
): Map<string, Promise<Check[]>> {
  const limit = pLimit(CONCURRENT_BATCHES);
  const results = new Map<string, Promise<Check[]>>();
  for (const { clusters, workers } of queues) {
    if (clusters.length === 1 || workers?.length === 0) continue;
    for (let start = 0; start < clusters.length; start += BATCH_SIZE) {
      const [first = '', ...others] = clusters.slice(start, start + BATCH_SIZE);
      const batch = limit(() => {
        options.signal?.throwIfAborted();
        return doctor.checkAccess(first, { ...options, others });
      }).catch(() => []);
      const checksOf = async (name: string) =>
        (await batch).flatMap(({ cluster = first, ...check }) => (cluster === name ? check : []));
      for (const name of [first, ...others]) results.set(name, checksOf(name));
    }
  }
  return results;
}
