import { create, remove } from '../../cluster/api/client.ts';
import type { PodObject } from '../../cluster/api/objects.ts';
import type { Sync } from '../context.ts';
import { PODS } from '../objects.ts';
import { guardPod } from '../pods/guard-pod.ts';
import { guardCondition } from '../rules/conditions.ts';

/** GuardController: one guard pod per etcd pod, replaced when the etcd pod's address changes. */
export const syncGuards: Sync = async (view, { api, ownStatus, images }) => {
  ownStatus.report(guardCondition(view.masters, view.operands));
  for (const operand of view.operands) {
    const name = `etcd-guard-${operand.node}`;
    const guard = view.pods.find(({ metadata }) => metadata.name === name);
    if (operand.podIp === '' || guard?.metadata.deletionTimestamp) continue;
    if (!guard) await create(api, PODS, guardPod(operand, images.etcdImage));
    else if (probedHostOf(guard) !== operand.podIp) await remove(api, `${PODS}/${name}`);
  }
};

function probedHostOf({ spec }: PodObject): string | undefined {
  return spec.containers?.[0]?.readinessProbe?.httpGet?.host;
}
