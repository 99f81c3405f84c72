import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkQuorumGuard, type Operator, type Sync } from '../context.ts';
import { apply } from '../objects.ts';
import { etcdPodTemplate } from '../pods/etcd-pod.ts';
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
