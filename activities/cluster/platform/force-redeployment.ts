import type { StaticPodOperator } from '../../../domain/cluster/platform-view.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { StaticPodOperatorObject } from '../../connections/objects/platform-objects.ts';
import { readOverrideTarget } from '../../connections/objects/reads.ts';
import { patchOnce, retryOnConflict } from './update-object.ts';

/**
 * Any new value makes the operator create a revision, so the same value is safe to set again. `check` throws to prevent
 * the change. It sees exactly the version of the object that is then patched.
 */
export function setRedeploymentReason(
  access: ClusterAccess,
  { kind, reason }: { kind: StaticPodOperator['kind']; reason: string },
  check?: (object: StaticPodOperatorObject) => void,
): Promise<ActivityResult> {
  const path = `/apis/operator.openshift.io/v1/${kind}s/cluster`;
  return retryOnConflict(access, async (api) => {
    const read = async () => (await readOverrideTarget(api, path)) as StaticPodOperatorObject;
    const object = await read();
    if (object.spec?.forceRedeploymentReason === reason)
      return { changed: false, sentence: `forceRedeploymentReason is already "${reason}"` };
    const version = object.metadata?.resourceVersion;
    if (version === undefined || object.spec === undefined)
      throw failure('PreconditionFailed', `${kind}s/cluster has no resourceVersion or no spec`);
    check?.(object);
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
