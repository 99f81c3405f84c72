import { isDeepStrictEqual } from 'node:util';
import { checkQuorumGuard, type Sync } from '../context.ts';
import { apply } from '../objects.ts';
import { endpointsOf } from '../rules/members.ts';
import type { Profile } from '../rules/profiles.ts';
import type { Content } from '../rules/revisions.ts';

const TYPE = 'EtcdEndpointsDegraded';

/** EtcdEndpointsController: maintains the ConfigMap that lists the members for the removal controller and new pods. */
export const syncEndpoints: Sync = async (view, operator) => {
  const { ownStatus, profile, due, api } = operator;
  const members = operator.liveMembers();
  const guard = checkQuorumGuard('endpoints', view, operator);
  if (members === undefined || guard === undefined) return;
  const degraded = (message: string) =>
    ownStatus.report({ type: TYPE, status: 'True', reason: 'ErrorUpdatingEtcdEndpoints', message });
  if (guard !== 'open') {
    return degraded(`EtcdEndpointsController can't evaluate whether quorum is safe: ${guard.why}`);
  }
  const data = endpointsOf(members, view.masters, profile.endpointsFallBack);
  if (!data) return degraded(`failed to get member list: ${typeof members === 'string' ? members : ''}`);
  ownStatus.report({ type: TYPE, status: 'False', reason: 'EtcdEndpointsUpdated' });
  const before = view.object('configmap', 'etcd-endpoints');
  const need = JSON.stringify(data);
  const isCurrent = isDeepStrictEqual(before?.data ?? {}, data);
  const lag = before ? lagOf(before.data, data, profile) : 0;
  if (!due('etcd-endpoints', isCurrent ? undefined : need, lag)) return;
  await apply(api, before, { kind: 'configmap', name: 'etcd-endpoints', data });
  operator.log(`etcd-endpoints: ${need}`);
};

/** Removals propagate more slowly than additions: 15 to 50 s on `main`, derived here from the member ID. */
function lagOf(before: Content = {}, after: Content, { lag, waitsForStableRevision }: Profile): number {
  const removed = Object.keys(before).find((id) => after[id] === undefined && /^[\da-f]+$/.test(id));
  if (removed === undefined || !waitsForStableRevision) return lag.endpoints;
  return 15_000 + 1000 * Number(BigInt(`0x${removed}`) % 36n);
}
