import { addressChangesOf, stalePeerUrls } from '../../cluster/host/address-change.ts';
import { isComponent } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { apiServerHealthy, etcdHealthy, kubeletConnected, nodeReady } from '../../run/scripted/conditions.ts';
import { type Condition, scriptStep, verifyStep } from '../../run/scripted/definition.ts';
import { clientUrlOf, othersOf, preflight } from './preflight.ts';

/** The preflight checks guarantee one change with one candidate. */
function addressesOf(master: MasterObservation): [from: string, to: string] {
  const { from, candidates } = addressChangesOf(master)[0]!;
  return [from, candidates[0]!];
}

/**
 * Returns the host through which the peer URL is updated. Another master is used if there is one: a member that needs a
 * snapshot receives it only at its listed address, so it cannot update that address itself.
 */
function etcdHostFor(master: MasterObservation, observation: Observation): string {
  const [other] = othersOf(master, observation);
  return other ? new URL(clientUrlOf(other)!).hostname : 'localhost';
}

/** The hashes are passed as script arguments, so that the approval covers these versions of the manifests. */
function manifestHashes({ kubelet }: MasterObservation): string[] {
  return (valueOf(kubelet)?.manifests ?? [])
    .filter(({ podName }) => isComponent(podName))
    .map(({ file, sha256 }) => `${file.split('/').at(-1)}=${sha256}`);
}

const changesTo =
  (...things: string[]) =>
  (master: MasterObservation) => {
    const [from, to] = addressesOf(master);
    return things.map((what) => ({ what, from, to }));
  };

const peerUrlCurrent: Condition = {
  description: 'the peer URL is current',
  check(master) {
    if (!master.member?.members.known || !master.member.self.known) return 'the member list is unknown';
    const stale = stalePeerUrls(master);
    return !stale || `etcd lists ${stale.listed.join(', ')}`;
  },
};

export const addressChange = defineRunbook({
  name: 'AddressChange',
  title: 'Move a kubeadm master to its new IP address',
  platforms: ['kubeadm'],
  repairsOutage: true,
  select: (master) => addressChangesOf(master).length > 0,
  preflight,
  summary({ nodes, observation: { masters } }) {
    const moved = masters.filter(({ name }) => nodes.includes(name));
    const each = (describe: (name: string, from: string, to: string) => string) =>
      moved.map((master) => describe(master.name, ...addressesOf(master))).join(' ');
    const isAlone = masters.length === 1;
    const downtime = isAlone ? ', and the API is down until they run' : ' only';
    const otherMasters = isAlone ? '' : 'the other masters and ';
    return {
      problem: each((name, from, to) => `The address of ${name} changed from ${from} to ${to}.`),
      plan: "Replace the address in the master's certificates and configuration, its etcd peer URL and kubeadm's ConfigMaps. The CA, the keys and etcd's data stay.",
      impact: `The kubelet and the control plane restart on this master${downtime}. kube-proxy restarts on all nodes if it uses the old address. Reject the plan if the interface with the old address is only down.`,
      afterwards: each(
        (_, from, to) =>
          `Replace ${from} with ${to} wherever else it is used: the load balancer, DNS, firewalls, your kubeconfigs, cpr's inventory and kubeconfig, and /etc/hosts and /etc/kubernetes/*.conf on ${otherMasters}the worker nodes (then restart their kubelets). Reserve ${to} for this machine.`,
      ),
    };
  },
  steps: [
    scriptStep({
      id: 'files',
      title: 'Change the address and restart',
      script: 'change-address.sh',
      args: (master, observation) => [
        ...addressesOf(master),
        etcdHostFor(master, observation),
        ...manifestHashes(master),
      ],
      changes: changesTo(
        'the certificates of the API server and etcd',
        'the manifests and kubeconfigs',
        "the kubelet's settings and /etc/hosts",
      ),
      rollback: { script: 'change-address.sh', description: 'the original files are restored' },
    }),
    scriptStep({
      id: 'peer-url',
      title: "Update etcd's peer URL",
      script: 'update-peer-url.sh',
      args: (master, observation) => [...addressesOf(master), etcdHostFor(master, observation)],
      changes: changesTo("the member's peer URL"),
      rollback: { script: 'update-peer-url.sh', description: 'the old peer URL is restored' },
    }),
    scriptStep({
      id: 'config-maps',
      title: 'Update the ConfigMaps',
      script: 'update-config-maps.sh',
      args: addressesOf,
      changes: changesTo('cluster-info, kubeadm-config and kube-proxy'),
      rollback: { script: 'update-config-maps.sh', description: 'the old values are restored' },
    }),
    verifyStep({
      id: 'control-plane',
      title: 'Verify the control plane',
      until: [etcdHealthy, peerUrlCurrent, apiServerHealthy, kubeletConnected, nodeReady],
    }),
  ],
});
