import { sleep } from '../../../lib/wait.ts';
import type { Lab } from '../../handle.ts';
import { rejoinWithKubeadm } from '../kubeadm/etcd.ts';
import { membersWithout, peerUrlOf, removeMember, survivorOf, untilEtcdHealthy } from './etcd-members.ts';
import { etcdManifest, whileStopped } from './manifest.ts';
import { on } from './node-health.ts';

/**
 * Replaces the node's member manually: removes it, deletes its data, and adds it again with the same address. Normally
 * takes seven seconds. The operator may remove and add the member first.
 */
export async function rejoin(lab: Lab, node: string, fault: string, signal?: AbortSignal): Promise<void> {
  if (lab.platform === 'kubeadm') return rejoinWithKubeadm(lab, node, signal);
  await whileStopped(lab, [node], etcdManifest(lab, fault, signal), async () => {
    await on(lab, node, 'sh', '-c', 'rm -rf /var/lib/etcd/*');
    await replaceMember(lab, node, signal);
  });
  await untilEtcdHealthy(lab, node, signal);
}

async function replaceMember(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  const peerUrl = peerUrlOf(lab.address(node));
  const survivor = survivorOf(lab, node);
  await removeMember(lab, node, signal);
  // etcd rejects a membership change until the previous change is committed.
  for (let attempt = 0; ; attempt++) {
    const isMember = (await membersWithout(lab, node)).some((member) => member.peerUrl === peerUrl);
    if (isMember) return;
    try {
      await lab.etcdctl(survivor, ['member', 'add', node, `--peer-urls=${peerUrl}`]);
      return;
    } catch (error) {
      if (attempt === 20) throw error;
    }
    await sleep(1000, signal);
  }
}
