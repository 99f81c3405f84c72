import type { AwaitEtcdInput } from '../../../activities/etcd/observe/await-etcd.ts';
import { postpone } from '../../engine/execute/point-of-no-return.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';
import { unlessAborted } from '../../temporal/background-task.ts';
import type { EtcdRun } from './observe.ts';

/** Added to the goal's timeout to tolerate a worker outage. */
const workerOutageMs = 30 * 60_000;

/**
 * Waits for the operator, the kubelet or etcd to reach a goal. Read-only, so an abort takes effect immediately and
 * postpones the step. Rethrows errors from `awaitEtcd`.
 */
export async function awaitGoal(
  { run, plan }: EtcdRun,
  what: Pick<AwaitEtcdInput, 'goal' | 'after' | 'timeoutMs'> & { soakMs?: number },
  line: string,
): Promise<{ proofs: string[] }> {
  const { cluster, pins } = plan;
  const options = {
    ...labelled(line),
    startToCloseTimeout: what.timeoutMs + 60_000,
    scheduleToCloseTimeout: what.timeoutMs + workerOutageMs,
  };
  const seen = await unlessAborted(run, () =>
    clusterActivities(cluster).observe.awaitEtcd.executeWithOptions(options, [
      { cluster, pins, soakMs: 0, ...what },
    ]),
  );
  if (!seen) throw postpone('stopped while waiting');
  return seen.value;
}
