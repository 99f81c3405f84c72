import { quorumGuardOf } from '../../domain/cluster/etcd/operator/kind.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { EtcdParameters } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { setRedeploymentReason } from '../cluster/platform/force-redeployment.ts';
import { parseEtcdOperator } from '../cluster/platform/parse-platform.ts';
import { messageOf } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';

/** The value identifies the run. */
export function forceRedeployment(
  access: ClusterAccess,
  { runId }: Pick<EtcdParameters, 'runId'>,
): Promise<ActivityResult> {
  return setRedeploymentReason(access, { kind: 'etcd', reason: `control-plane-recovery run ${runId}` });
}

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
