import type { UnreachableEndpoints } from '../../../cluster/etcd/observation.ts';
import { isReached } from '../../../cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../../cluster/observation.ts';
import { areMembersHealthy, observedMembers } from './members.ts';

/** Whether a diagnosis needs the slower observation of the etcd members. */
export function hasMemberProblem(observation: Observation): boolean {
  const { mismatch, externalEtcd } = observation.installation ?? {};
  return !mismatch && !externalEtcd && !areMembersHealthy(observedMembers(observation));
}

/** Lists what just failed to respond, to avoid waiting for the same timeouts again. */
export function unreachableIn({ api, masters }: Observation): UnreachableEndpoints {
  const unreached = masters.flatMap((master) =>
    master.kubelet.known || isReached(master) ? [] : [[master.name, master.kubelet] as const],
  );
  return { ...(api.known ? {} : { api }), masters: Object.fromEntries(unreached) };
}
