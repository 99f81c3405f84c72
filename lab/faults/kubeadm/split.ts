import { during } from '../../../lib/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import { INIT_NODE } from '../../kubeadm/paths.ts';
import type { Fault } from '../fault.ts';
import { isAlone, isEtcdHealthy, removeMember } from '../shared/etcd-members.ts';
import { isApiServerReady, on, repairing } from '../shared/node-health.ts';
import { crashContainers } from './control-plane.ts';
import { rejoinWithKubeadm, restoreInitFlags } from './etcd.ts';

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
