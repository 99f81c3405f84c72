import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { isAlone, isEtcdHealthy, peerUrlOf, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { rejoin } from '../shared/etcd-rejoin.ts';
import { etcdManifest, whileStopped } from '../shared/manifest.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';

const NAME = 'etcd-split';
const SNAPSHOT = '/run/lab-snapshot.db';
const RESTORED = '/var/lib/etcd/lab-restored';

/** Simulates a single-master restore that was performed while the other two members were still running. */
export const etcdSplit: Fault = {
  name: NAME,
  sentence:
    'A snapshot was restored on this node only: its etcd member forms a separate cluster that accepts writes.',
  symptom:
    'The member on the node lists only itself, with a different cluster ID; the other two log "cluster ID ' +
    'mismatch"; every member reports healthy.',
  heal: "Empty the node's data directory, rejoin it to the other two members, and restart every API server.",

  async break(lab, node, { progress, signal }) {
    if (await isAlone(lab, node)) return;
    await during(progress, `${node}: snapshot restored on this node only`, async () => {
      await lab.etcdctl(node, ['snapshot', 'save', SNAPSHOT]);
      await whileStopped(lab, [node], etcdManifest(lab, NAME, signal), () =>
        on(lab, node, 'sh', '-ec', restore(lab, node)),
      );
    });
    const probe = async () => (await isAlone(lab, node)) || 'etcd is down or has other members';
    const text = `${node}: etcd forms a separate cluster`;
    await showWaiting(progress, text, probe, { withinMs: 3 * 60_000, signal, usually: '10 s' });
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    if ((await isAlone(lab, node)) || !(await isEtcdHealthy(lab, node))) {
      const text = `${node}: member rejoined the cluster`;
      await during(progress, text, () => rejoin(lab, node, NAME, signal), { usually: '15 s' });
      await restartApiServers(lab, signal);
    }
    for (const master of lab.masters) await untilHealthy(lab, master, since, { progress, signal });
  },
};

/** Deletes the snapshot afterwards, because it contains every Secret. */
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

/** Each API server may have cached objects from the other cluster. Restart one at a time to keep the API available. */
async function restartApiServers(lab: Lab, signal?: AbortSignal): Promise<void> {
  for (const master of lab.masters) {
    const server = (await lab.containers(master)).find(({ name }) => name === 'kube-apiserver');
    if (server) await crictl(lab, master, 'stop', server.id);
    await untilEtcdHealthy(lab, master, signal);
    await untilHealthy(lab, master, new Date(), { signal });
  }
}
