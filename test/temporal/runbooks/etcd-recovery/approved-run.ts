import type { TestEtcd } from '../../../simulator/etcd/state.ts';
import type { Simulator } from '../../../simulator/simulator.ts';
import { approve } from '../../support/approvals/commands.ts';
import { ended } from '../../support/recoveries.ts';
import type { Recoveries } from '../../support/served-clusters.ts';

/** A run of EtcdRecovery on this cluster, just after a person has approved its plan. `arrange` may first make calls fail. */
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

/** The same until its end; fails when a step blocks. */
export async function finishedRun(...args: Parameters<typeof approvedRun>) {
  const { recovery } = await approvedRun(...args);
  return { recovery, ...(await ended(recovery)) };
}
