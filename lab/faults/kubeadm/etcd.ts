import { isReady, type PodObject } from '../../cluster/api/objects.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { ETCD_MANIFEST } from '../../kubeadm/paths.ts';
import { releaseOf } from '../../kubeadm/releases.ts';
import { kubeadm } from '../../kubeadm/run.ts';
import { peerUrlOf, removeMember } from '../shared/etcd-members.ts';
import { overwrite } from '../shared/node-files.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
import { restartContainers, STATIC_PODS } from './control-plane.ts';

const QUOTA_FLAG = '--quota-backend-bytes=';

/** Replaces the node's member. The manifest goes first: with no data, the init node's would start a new cluster. */
export async function rejoinWithKubeadm(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  await restartContainers(lab, node, STATIC_PODS, async () => {
    await on(lab, node, 'sh', '-c', `rm -rf ${ETCD_MANIFEST} /var/lib/etcd/*`);
    await removeMember(lab, node, signal);
  });
  // The load balancer may still select the API server that was just stopped.
  const join = async () => {
    await kubeadm(lab.settings, node, ['join', 'phase', ...releaseOf(lab).etcdJoinPhase, '--control-plane'], {
      signal,
    });
    return true as const;
  };
  await waitUntil(`${node}: member added`, join, { withinMs: 3 * 60_000, everyMs: 2000, signal });
}

/** Sets the quota in etcd's manifest, or removes it, and waits until the mirror pod shows the change. */
export async function setQuota(
  lab: Lab,
  node: string,
  bytes: number | undefined,
  signal?: AbortSignal,
): Promise<void> {
  const before = await on(lab, node, 'cat', ETCD_MANIFEST);
  const after = withQuota(before, bytes);
  if (after === before) return;
  await restartContainers(lab, node, ['etcd'], () => overwrite(lab, node, ETCD_MANIFEST, after));
  const probe = async () => {
    const pod = await lab.api.get<PodObject>(`/api/v1/namespaces/kube-system/pods/etcd-${node}`);
    const isCurrent = JSON.stringify(pod.spec).includes(QUOTA_FLAG) === (bytes !== undefined);
    return (isCurrent && isReady(pod)) || 'the mirror pod is outdated or not Ready';
  };
  await waitUntil(`${node}: etcd restarted`, probe, { withinMs: 4 * 60_000, everyMs: 1000, signal });
}

/** Restores the bootstrap flags that `kubeadm init` wrote, if the node's member has joined again since. */
export async function restoreInitFlags(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  const before = await on(lab, node, 'cat', ETCD_MANIFEST);
  const after = withInitFlags(before, `${node}=${peerUrlOf(lab.address(node))}`);
  if (after === before) return;
  const since = new Date();
  await restartContainers(lab, node, ['etcd'], () => overwrite(lab, node, ETCD_MANIFEST, after));
  await untilHealthy(lab, node, since, { signal });
}

export function withInitFlags(manifest: string, member: string): string {
  return manifest
    .replace(/(--initial-cluster=).*/, `$1${member}`)
    .replace(/^ *- --initial-cluster-state=.*\n/m, '');
}

/** Leaves all other lines of the manifest unchanged. */
export function withQuota(manifest: string, bytes: number | undefined): string {
  const without = manifest.replaceAll(new RegExp(`^ *- ${QUOTA_FLAG}\\d+\\n`, 'gm'), '');
  return bytes === undefined ? without : without.replace(/^( *- )etcd\n/m, `$&$1${QUOTA_FLAG}${bytes}\n`);
}
