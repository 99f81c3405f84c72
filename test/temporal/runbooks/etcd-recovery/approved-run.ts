import type { TestEtcd } from '../../../activities/simulator/etcd/state.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { approve } from '../../support/approvals/commands.ts';
import { untilFinished } from '../../support/recoveries.ts';
import type { Recoveries } from '../../support/served-clusters.ts';

/** Starts EtcdRecovery on this cluster and approves its plan. `arrange` can inject failures first. */
export async function approvedRun(
  recoveries: Recoveries,
  cluster: TestEtcd,
  arrange?: (simulator: Simulator) => void,
) {
  const simulator = recoveries.host(cluster);
  arrange?.(simulator);
  const recovery = await recoveries.startEtcd(cluster);
  await approve(recovery);
  return { simulator, recovery };
}

/** Like `approvedRun`, but waits for the result. Fails if a step blocks. */
export async function finishedRun(...args: Parameters<typeof approvedRun>) {
  const { recovery } = await approvedRun(...args);
  return { recovery, ...(await untilFinished(recovery)) };
}
