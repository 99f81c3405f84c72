import { overrideTargets } from '../../../domain/overrides/override.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { readOverrideTarget } from '../../connections/objects/reads.ts';
import { failure } from '../../failure.ts';
import { patchOnce, retryOnConflict } from '../../platform/update-object.ts';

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
