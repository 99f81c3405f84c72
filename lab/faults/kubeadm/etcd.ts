import { during } from '../../../lib/progress.ts';
import { isReady, type PodObject } from '../../cluster/api/objects.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
import { ETCD_MANIFEST, INIT_NODE } from '../../kubeadm/paths.ts';
import { releaseOf } from '../../kubeadm/releases.ts';
import { kubeadm } from '../../kubeadm/run.ts';
import type { Fault } from '../fault.ts';
import { isAlone, isEtcdHealthy, peerUrlOf, removeMember } from '../shared/etcd-members.ts';
import { overwrite } from '../shared/node-files.ts';
import { isApiServerReady, on, repairing, untilHealthy } from '../shared/node-health.ts';
import { crashContainers, restartContainers, STATIC_PODS } from './control-plane.ts';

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
    const isCurrent =
      JSON.stringify(pod.spec).includes(`${QUOTA_FLAG}${bytes ?? ''}`) === (bytes !== undefined);
    return (isCurrent && isReady(pod)) || 'the mirror pod is outdated or not Ready';
  };
  await waitUntil(`${node}: etcd restarted`, probe, { withinMs: 4 * 60_000, everyMs: 1000, signal });
}

/** Restores the bootstrap flags that `kubeadm init` wrote, if the node's member has joined again since. */
async function restoreInitFlags(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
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

/** The manifest that `kubeadm init` writes lists only its own member, so without data it starts a new cluster. */
export const etcdSplit: Fault = {
  name: 'etcd-split',
  onlyOn: INIT_NODE,
  sentence: `The member on ${INIT_NODE}, which ran kubeadm init, was removed and emptied while its manifest stayed: it forms a separate cluster.`,
  symptom:
    'The member lists only itself, with the same cluster ID as the other two; every member reports healthy; every ' +
    'third request through the load balancer reaches an empty cluster.',
  heal: 'Stop the control plane on the node, empty its data directory, and add the member with kubeadm.',

  async break(lab, node, { progress, signal }) {
    if (!(await isAlone(lab, node))) {
      await restoreInitFlags(lab, node, signal);
      // The liveness probe would restart the API server about a minute later.
      await during(progress, `${node}: member removed, data deleted`, () =>
        crashContainers(lab, [node], ['etcd', 'kube-apiserver'], async () => {
          await removeMember(lab, node, signal);
          await on(lab, node, 'sh', '-c', 'rm -rf /var/lib/etcd/*');
        }),
      );
    }
    const probe = async () =>
      (await isAlone(lab, node)) ? isApiServerReady(lab, node) : 'etcd is down or has other members';
    const wait = { withinMs: 5 * 60_000, signal, usually: '20 s' };
    await showWaiting(progress, `${node}: etcd and its API server form a separate cluster`, probe, wait);
  },

  healByForce: repairing(async (lab, node, { progress, signal }) => {
    if (!(await isAlone(lab, node)) && (await isEtcdHealthy(lab, node))) return;
    const rejoin = () => rejoinWithKubeadm(lab, node, signal);
    await during(progress, `${node}: member rejoined the cluster`, rejoin, { usually: '15 s' });
  }),
};
