import { quorumGuardOf } from '../../../domain/cluster/etcd/operator-kind.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { readStaticPodOperator } from '../../connections/objects/platform-reads.ts';
import { messageOf } from '../../failure.ts';
import { parseEtcdOperator } from '../../platform/parse-platform.ts';

export interface QuorumGuardStatus {
  latestAvailableRevision: number;
  /** `unknown`: the operator's status is unreadable or inconclusive. No override is set in that case. */
  gate: 'open' | 'shut' | 'unknown';
  /** The operator's own message. */
  because: string;
}

/** A read error makes the quorum guard's state unknown. Throws only if `signal` aborts. */
export async function readQuorumGuard(access: ClusterAccess): Promise<QuorumGuardStatus> {
  try {
    const operator = await withApi(access, async (api) =>
      parseEtcdOperator(await readStaticPodOperator(api, 'etcds')),
    );
    return { latestAvailableRevision: operator.latestAvailableRevision, ...quorumGuardOf(operator) };
  } catch (error) {
    access.signal.throwIfAborted();
    return { latestAvailableRevision: 0, gate: 'unknown', because: messageOf(error) };
  }
}
