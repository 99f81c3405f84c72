import { quorumGuardOf } from '../../../domain/cluster/etcd/operator-kind.ts';
import { withApi } from '../../connections/api/cluster-api.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { readStaticPodOperator } from '../../connections/objects/platform-reads.ts';
import { messageOf } from '../../failure.ts';
import { parseEtcdOperator } from '../../platform/parse-platform.ts';
import type { QuorumGuardStatus } from '../contract.ts';

/** A read error makes the quorum guard's state unknown. Throws only if `signal` aborts. */
export async function readQuorumGuard(
  cluster: ClusterConnection,
  transport: NodeTransport,
  signal: AbortSignal,
): Promise<QuorumGuardStatus> {
  try {
    const operator = await withApi({ cluster, transport, signal }, async (api) =>
      parseEtcdOperator(await readStaticPodOperator(api, 'etcds')),
    );
    return { latestAvailableRevision: operator.latestAvailableRevision, ...quorumGuardOf(operator) };
  } catch (error) {
    signal.throwIfAborted();
    return { latestAvailableRevision: 0, gate: 'unknown', because: messageOf(error) };
  }
}
