import { gateOf } from '../../../domain/cluster/etcd/operator-kind.ts';
import { withApi } from '../../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeLane } from '../../connections/node/lane.ts';
import { readStaticPodOperator } from '../../connections/objects/platform-reads.ts';
import { messageOf } from '../../failure.ts';
import { parseEtcdOperator } from '../../platform/parse-platform.ts';
import type { EtcdGate } from '../contract.ts';

/** A read error makes the quorum guard's state unknown. Throws only if `signal` aborts. */
export async function readEtcdGate(
  cluster: ClusterConnection,
  lane: NodeLane,
  signal: AbortSignal,
): Promise<EtcdGate> {
  try {
    const operator = await withApi({ cluster, lane, signal }, async (api) =>
      parseEtcdOperator(await readStaticPodOperator(api, 'etcds')),
    );
    return { latestAvailableRevision: operator.latestAvailableRevision, ...gateOf(operator) };
  } catch (error) {
    signal.throwIfAborted();
    return { latestAvailableRevision: 0, gate: 'unknown', because: messageOf(error) };
  }
}
