import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkQuorumGuard, type Operator, type Sync } from '../context.ts';
import { apply } from '../objects.ts';
import { etcdPodTemplate } from '../pods/etcd-pod.ts';
import { endpointsOf } from '../rules/members.ts';
import type { Profile } from '../rules/profiles.ts';
import type { Content } from '../rules/revisions.ts';
import type { View } from '../view.ts';
import { isFromInstallation } from './installer.ts';

const TYPE = 'TargetConfigControllerDegraded';
const PODS = join(import.meta.dirname, '../pods');

/**
 * TargetConfigController: renders the static pod from the nodes' addresses and `etcd-endpoints`. A changed InternalIP
 * triggers a rewrite (on 4.16, only if the quorum guard allows it). The nodes receive it with the next revision.
 */
export const syncTargetConfig: Sync = async (view, operator) => {
  const { api, ownStatus, profile, images, due } = operator;
  const guard = checkQuorumGuard('pod', view, operator);
  const endpoints = view.object('configmap', 'etcd-endpoints')?.data;
  if (!endpoints || guard === undefined) return;
  if (guard !== 'open') {
    const message = `TargetConfigController can't evaluate whether quorum is safe: ${guard.why}`;
    return ownStatus.report({ type: TYPE, status: 'True', reason: 'SynchronizationError', message });
  }
  ownStatus.report({ type: TYPE, status: 'False' });
  const template = etcdPodTemplate({
    masters: view.masters,
    endpoints: Object.values(endpoints),
    images,
    profile,
  });
  const data = {
    'pod.yaml': JSON.stringify(template, null, 2),
    // Part of the content, so that a new reason triggers a new revision.
    forceRedeploymentReason: view.etcd.spec?.forceRedeploymentReason ?? '',
    version: profile.version,
  };
  const before = view.object('configmap', 'etcd-pod');
  await apply(api, view.object('configmap', 'etcd-scripts'), {
    kind: 'configmap',
    name: 'etcd-scripts',
    data: scripts(waitsForClosedConnections(view, operator), profile.needsClusterId),
  });
  const isCurrent = isDeepStrictEqual(before?.data, data);
  const need = isCurrent ? undefined : JSON.stringify(data);
  if (!due('etcd-pod', need, before ? profile.lag.pod : 0)) return;
  await apply(api, before, { kind: 'configmap', name: 'etcd-pod', data });
  operator.log('etcd-pod written');
};

const ENDPOINTS_TYPE = 'EtcdEndpointsDegraded';

/** EtcdEndpointsController: maintains the ConfigMap that lists the members for the removal controller and new pods. */
export const syncEndpoints: Sync = async (view, operator) => {
  const { ownStatus, profile, due, api } = operator;
  const members = operator.liveMembers();
  const guard = checkQuorumGuard('endpoints', view, operator);
  if (members === undefined || guard === undefined) return;
  const degraded = (message: string) =>
    ownStatus.report({ type: ENDPOINTS_TYPE, status: 'True', reason: 'ErrorUpdatingEtcdEndpoints', message });
  if (guard !== 'open') {
    return degraded(`EtcdEndpointsController can't evaluate whether quorum is safe: ${guard.why}`);
  }
  const data = endpointsOf(members, view.masters, profile.endpointsFallBack);
  if (!data) return degraded(`failed to get member list: ${typeof members === 'string' ? members : ''}`);
  ownStatus.report({ type: ENDPOINTS_TYPE, status: 'False', reason: 'EtcdEndpointsUpdated' });
  const before = view.object('configmap', 'etcd-endpoints');
  const need = JSON.stringify(data);
  const isCurrent = isDeepStrictEqual(before?.data ?? {}, data);
  const lag = before ? lagOf(before.data, data, profile) : 0;
  if (!due('etcd-endpoints', isCurrent ? undefined : need, lag)) return;
  await apply(api, before, { kind: 'configmap', name: 'etcd-endpoints', data });
  operator.log(`etcd-endpoints: ${need}`);
};

/** Skipped for the first revision, when the cluster is not in use yet, because it would add two minutes. */
function waitsForClosedConnections(view: View, { delays, ownStatus }: Operator): boolean {
  const isFirst = ownStatus.nodes().some((node) => isFromInstallation(view, node));
  return delays().etcdWaitsForClosedConnections && !isFirst;
}

function scripts(closedConnections: boolean, needsClusterId: boolean): Content {
  const files = ['etcd-start.sh', 'etcd-rev.sh'];
  return {
    ...Object.fromEntries(files.map((file) => [file, readFileSync(join(PODS, file), 'utf8')])),
    'etcd.env': `SOCKETS=${closedConnections ? '-tan' : '-ltn'}\nNEEDS_CLUSTER_ID=${needsClusterId}\n`,
  };
}

/** Removals propagate more slowly than additions: 15 to 50 s on `main`, derived here from the member ID. */
function lagOf(before: Content = {}, after: Content, { lag, waitsForStableRevision }: Profile): number {
  const removed = Object.keys(before).find((id) => after[id] === undefined && /^[\da-f]+$/.test(id));
  if (removed === undefined || !waitsForStableRevision) return lag.endpoints;
  return 15_000 + 1000 * Number(BigInt(`0x${removed}`) % 36n);
}
