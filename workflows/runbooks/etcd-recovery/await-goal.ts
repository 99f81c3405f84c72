import type { AwaitEtcdInput } from '../../../activities/etcd/observe/await-etcd.ts';
import type { GoalParameters } from '../../../domain/run/etcd/parameters.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { postpone } from '../../engine/execute/point-of-no-return.ts';
import type { Run } from '../../engine/run.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';
import { unlessAborted } from '../../temporal/background-task.ts';
import type { Memory } from './observe.ts';

/** What a run needs in order to wait for etcd and its operator. */
export interface GoalRun {
  run: Run;
  plan: { cluster: string; target: string; pins: GoalParameters & Pick<EtcdParameters, 'runId' | 'cause'> };
  memory: Pick<Memory, 'revision'>;
}

/** Added to the goal's timeout to tolerate a worker outage. */
const workerOutageMs = 30 * 60_000;

/**
 * Waits for the operator, the kubelet or etcd to reach a goal. Read-only, so an abort takes effect immediately and
 * postpones the step. Rethrows errors from `awaitEtcd`.
 */
export async function awaitGoal(
  { run, plan }: GoalRun,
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
