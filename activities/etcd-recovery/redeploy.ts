import { quorumGuardOf } from '../../domain/cluster/etcd/operator/kind.ts';
import { overrideTargets } from '../../domain/overrides/override.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { EtcdParameters } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { parseEtcdOperator } from '../cluster/platform/parse-platform.ts';
import { patchOnce, retryOnConflict } from '../cluster/platform/update-object.ts';
import { failure, messageOf } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';
import { readOverrideTarget } from '../connections/objects/reads.ts';

const path = overrideTargets['etcd-unsafe-override'].object;

interface EtcdObject {
  metadata?: { resourceVersion?: string };
  spec?: { forceRedeploymentReason?: string };
}

/** Any new value makes the operator create a revision. The value identifies the run. */
export async function forceRedeployment(
  access: ClusterAccess,
  { runId }: Pick<EtcdParameters, 'runId'>,
): Promise<ActivityResult> {
  const reason = `control-plane-recovery run ${runId}`;
  return await retryOnConflict(access, async (api) => {
    const read = async () => (await readOverrideTarget(api, path)) as EtcdObject;
    const { metadata, spec } = await read();
    if (spec?.forceRedeploymentReason === reason)
      return { changed: false, sentence: `forceRedeploymentReason is already "${reason}"` };
    const version = metadata?.resourceVersion;
    if (version === undefined || spec === undefined)
      throw failure('PreconditionFailed', 'etcds/cluster has no resourceVersion or no spec');
    const patch = [
      { op: 'test' as const, path: '/metadata/resourceVersion', value: version },
      { op: 'add' as const, path: '/spec/forceRedeploymentReason', value: reason },
    ];
    await patchOnce(api, path, patch, async () => (await read()).spec?.forceRedeploymentReason === reason);
    return {
      changed: true,
      sentence: `forceRedeploymentReason is "${reason}": the operator will create a new revision`,
    };
  });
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
