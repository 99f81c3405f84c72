import { during } from '../../../lib/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { endBackOff } from '../kubeadm/control-plane.ts';
import { untilEtcdHealthy } from '../shared/etcd-members.ts';
import { etcdManifest, removeManifest, restoreManifest } from '../shared/manifest.ts';
import { isApiServerReady, untilHealthy } from '../shared/node-health.ts';

const NAME = 'etcd-member-stopped';

export const etcdMemberStopped: Fault = {
  name: NAME,
  sentence:
    "The node's etcd member is stopped; the other two maintain quorum, and one more failure causes an outage.",
  symptom: 'etcdctl endpoint health fails for the node; its etcd mirror pod is gone; the API is available.',
  heal: 'Restore the etcd manifest on the node.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd stopped`, () =>
      removeManifest(lab, node, etcdManifest(lab, NAME, signal)),
    );
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    await restoreManifest(lab, node, etcdManifest(lab, NAME));
    await endBackOff(lab);
    const healthy = () => untilEtcdHealthy(lab, node, signal);
    await during(progress, `${node}: etcd healthy`, healthy, { usually: '15 s' });
    await untilHealthy(lab, node, since, { progress, signal });
    // The node's API server stays unready until it has reconnected to etcd.
    await waitUntil(`${node}: API server ready`, () => isApiServerReady(lab, node), {
      withinMs: 120_000,
      signal,
    });
  },
};
