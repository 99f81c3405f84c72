import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { isEtcdHealthy, parseMembers, peerUrlOf, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { rejoin } from '../shared/etcd-rejoin.ts';
import { type ManifestFault, putManifestBack, takeManifest } from '../shared/manifest.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';

const MANIFEST: ManifestFault = { fault: 'etcd-split', file: 'etcd-pod.yaml', container: 'etcd' };
const SNAPSHOT = '/run/lab-snapshot.db';
const RESTORED = '/var/lib/etcd/lab-restored';

/** As after a restore that was meant for one master and done beside two others that worked. */
export const etcdSplit: Fault = {
  name: MANIFEST.fault,
  sentence:
    'Somebody has restored a snapshot on the node alone: its etcd member is a cluster of its own, which takes writes.',
  symptom:
    'The member of the node lists itself alone, with another cluster id; the logs of the other two say "cluster ID ' +
    'mismatch"; every member says that it is healthy.',
  heal: 'Empty the data directory of the node, let it join the other two again, and restart every API server.',

  async break(lab, node, { progress, signal }) {
    if (await isAlone(lab, node)) return;
    await during(progress, `${node}: a snapshot restored on it alone`, async () => {
      await lab.etcdctl(node, ['snapshot', 'save', SNAPSHOT]);
      await takeManifest(lab, node, { ...MANIFEST, signal });
      await on(lab, node, 'sh', '-ec', restore(lab, node));
      await putManifestBack(lab, node, MANIFEST);
    });
    const probe = async () => (await isAlone(lab, node)) || 'it is not up, or has other members';
    const text = `${node}: its etcd is a cluster of its own`;
    await showWaiting(progress, text, probe, { withinMs: 3 * 60_000, signal, usually: '10 s' });
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    if ((await isAlone(lab, node)) || !(await isEtcdHealthy(lab, node))) {
      const text = `${node}: its member joins the others again`;
      await during(progress, text, () => rejoin(lab, node, MANIFEST.fault, signal), { usually: '15 s' });
      await restartApiServers(lab, signal);
    }
    for (const master of lab.masters) await untilHealthy(lab, master, since, { progress, signal });
  },
};

async function isAlone(lab: Lab, node: string): Promise<boolean> {
  const members = await lab.etcdctl(node, ['member', 'list']).then(parseMembers, () => []);
  return members.length === 1;
}

/** A snapshot holds every Secret, so it does not stay. */
function restore(lab: Lab, node: string): string {
  const peer = peerUrlOf(lab.address(node));
  const identity = `--name ${node} --initial-cluster ${node}=${peer} --initial-advertise-peer-urls ${peer}`;
  return [
    `rm -rf ${RESTORED}`,
    `etcdutl snapshot restore ${SNAPSHOT} --data-dir ${RESTORED} ${identity} --initial-cluster-token lab-split`,
    `rm -rf /var/lib/etcd/member ${SNAPSHOT}`,
    `mv ${RESTORED}/member /var/lib/etcd/`,
    `rm -rf ${RESTORED}`,
  ].join('\n');
}

/** Each may have listed objects of the other cluster, and would show them for ever. One at a time, so that the API stays. */
async function restartApiServers(lab: Lab, signal?: AbortSignal): Promise<void> {
  for (const master of lab.masters) {
    const server = (await lab.containers(master)).find(({ name }) => name === 'kube-apiserver');
    if (server) await crictl(lab, master, 'stop', server.id);
    await untilEtcdHealthy(lab, master, signal);
    await untilHealthy(lab, master, new Date(), { signal });
  }
}
