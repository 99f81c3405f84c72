import { dayMs } from '../../domain/cluster/host/kubeadm-certificates.ts';
import type { RunbookName } from '../../domain/run/plan.ts';
import { moveMaster } from '../address-change/simulated.ts';
import { misconfigureKubelet } from '../configuration/simulated.ts';
import { withKubeadmPki } from '../control-plane-certificates/simulated.ts';
import { reinstallMaster } from './blank-master.ts';
import { fillDatabase, mebibyte } from './etcd/database.ts';
import { etcdMasterIn, type EtcdModel, type SimulatedMaster } from './etcd/state.ts';
import { newCsr } from './kubelet/actions.ts';
import { installedRevision } from './observations/rollout.ts';
import { breakKubelet, healthyNode, nodeIn, type SimulatedCluster } from './state.ts';

/** A fault of a practice cluster. Where the lab has the same fault, it has the same name. */
export interface PracticeFault {
  sentence: string;
  /** The runbook that repairs it, if any. */
  runbook?: RunbookName;
  /** The fault affects the whole control plane, whichever master is named. */
  onAllMasters?: true;
  /** The lab has no fault of this name. */
  onlySimulated?: true;
  inject(cluster: EtcdModel, node: string, now: Date): void;
}

export const practiceFaults = {
  'kubelet-anonymous': {
    sentence: "The kubelet's client certificate is gone and its bootstrap token is rejected.",
    runbook: 'KubeletAuthRecovery',
    inject: (cluster, node) => breakKubelet(cluster, node),
  },
  'cluster-off-for-weeks': {
    sentence: 'The cluster was off for weeks, and every kubelet is waiting for a new certificate.',
    runbook: 'NodeCertificates',
    onAllMasters: true,
    inject: (cluster, _node, now) => startAfterShutdown(cluster, ['worker-0'], now),
  },
  'kubelet-hung': {
    sentence: "The kubelet's process exists but is unresponsive.",
    runbook: 'KubeletRestart',
    inject: (cluster, node) => (nodeIn(cluster, node).hangs = 'kubelet'),
  },
  'kubelet-stopped': {
    sentence: 'The kubelet is stopped; its credentials are valid.',
    runbook: 'KubeletRestart',
    inject: (cluster, node) => (nodeIn(cluster, node).kubeletActive = false),
  },
  'runtime-hung': {
    sentence: 'The container runtime is unresponsive; the containers keep running.',
    runbook: 'KubeletRestart',
    inject: (cluster, node) => (nodeIn(cluster, node).hangs = 'runtime'),
  },
  'etcd-full': {
    sentence: "The history of objects has filled etcd's quota, and etcd rejects writes.",
    runbook: 'EtcdSpace',
    onAllMasters: true,
    inject: (cluster) => fillEtcd(cluster),
  },
  'etcd-address-change': {
    sentence: 'The master returned with a new address; its etcd member is registered with the old one.',
    runbook: 'EtcdRecovery',
    inject(cluster, node) {
      const index = Object.keys(cluster.nodes).indexOf(node);
      etcdMasterIn(cluster, node).address = `10.78.0.${21 + index}`;
    },
  },
  'etcd-data-lost': {
    sentence: "The master's etcd data directory is empty; its peers still list the member.",
    runbook: 'EtcdRecovery',
    inject: onMember({ data: 'lost' }),
  },
  'etcd-data-corrupt': {
    sentence: "The master's etcd data is corrupt.",
    runbook: 'EtcdRecovery',
    inject: onMember({ data: 'corrupt' }),
  },
  'etcd-bad-certificate': {
    sentence: "The certificates of the master's etcd member do not match their keys.",
    runbook: 'EtcdRecovery',
    inject: onMember({ files: 'key-mismatch' }),
  },
  'etcd-quorum-lost': {
    sentence: 'Two etcd members lost their data; the third has no quorum, and the API is down.',
    runbook: 'EtcdQuorumRestore',
    onAllMasters: true,
    inject(cluster, survivor) {
      for (const [name, master] of Object.entries(cluster.model.masters))
        if (name !== survivor) master.data = 'lost';
      Object.assign(cluster, { apiReachable: false, signerAlive: false });
    },
  },
  'installer-stuck': {
    sentence: 'The installer of a new API server revision keeps failing on the master.',
    runbook: 'StaticPodRevision',
    inject: (cluster, node) => (cluster.rollout = { revision: installedRevision + 1, stuckOn: node }),
  },
  'certificates-expiring': {
    sentence: "The cluster was installed with kubeadm, and kubeadm's certificates expire in 20 days.",
    runbook: 'ControlPlaneCertificates',
    onAllMasters: true,
    inject: (cluster, _node, now) => withKubeadmPki(cluster, inDays(now, 20), inDays(now, 200)),
  },
  'certificates-expired': {
    sentence: "The cluster was installed with kubeadm, and kubeadm's certificates have expired.",
    runbook: 'ControlPlaneCertificates',
    onAllMasters: true,
    inject(cluster, _node, now) {
      withKubeadmPki(cluster, inDays(now, -1), inDays(now, 200));
      cluster.apiReachable = false;
    },
  },
  'swap-on': {
    onlySimulated: true,
    sentence: 'The cluster was installed with kubeadm, and swap keeps the kubelet from starting.',
    runbook: 'ConfigurationRepair',
    inject: (cluster, node) => misconfigureKubelet(cluster, node, 'swap'),
  },
  'kubelet-config-edited': {
    onlySimulated: true,
    sentence: "The cluster was installed with kubeadm, and an edit broke the kubelet's configuration.",
    runbook: 'ConfigurationRollback',
    inject: (cluster, node) => misconfigureKubelet(cluster, node, 'edit'),
  },
  'master-address-change': {
    onlySimulated: true,
    sentence: 'The cluster was installed with kubeadm, and the master returned with a new address.',
    runbook: 'AddressChange',
    inject: moveMaster,
  },
  'master-reinstalled': {
    onlySimulated: true,
    sentence: 'The cluster was installed with kubeadm, and the master returned with an empty disk.',
    runbook: 'MasterReplacement',
    inject: reinstallMaster,
  },
  'node-off': {
    sentence: 'The master lost power: nothing runs on it, and its address is unreachable.',
    inject(cluster, node) {
      Object.assign(nodeIn(cluster, node), { sshReachable: false, kubeletActive: false });
      Object.assign(etcdMasterIn(cluster, node), { ssh: false, stopped: true, ready: false });
    },
  },
  'cluster-unreachable': {
    onlySimulated: true,
    sentence: 'The network drops all packets to the cluster, so every connection times out.',
    onAllMasters: true,
    inject(cluster) {
      Object.assign(cluster, { apiReachable: false, timesOut: true });
      for (const node of Object.values(cluster.nodes)) node.sshReachable = false;
      for (const master of Object.values(cluster.model.masters)) master.ssh = false;
    },
  },
} satisfies Record<string, PracticeFault>;

export type PracticeFaultName = keyof typeof practiceFaults;

export function isPracticeFault(name: string): name is PracticeFaultName {
  return Object.hasOwn(practiceFaults, name);
}

/** Every kubelet has just started without a valid certificate, and has one pending CSR. */
export function startAfterShutdown(cluster: SimulatedCluster, workers: readonly string[], now: Date): void {
  cluster.workers = Object.fromEntries(workers.map((worker) => [worker, healthyNode()]));
  const started = new Date(now.getTime() - 180_000);
  for (const name of [...Object.keys(cluster.nodes), ...workers]) {
    const node = nodeIn(cluster, name);
    Object.assign(node, { certificate: 'missing', startedAt: started.toISOString() });
    delete node.mirrorPodsSince;
    cluster.csrs.push(newCsr(cluster, name, new Date(started.getTime() + 1000)));
  }
}

/** The sizes are in MiB, of a quota of 64. */
export function fillEtcd<Cluster extends EtcdModel>(cluster: Cluster, { objects = 9, history = 54 } = {}) {
  fillDatabase(cluster.model, {
    objects: [{ kind: 'configmaps', count: 64, bytes: objects * mebibyte }],
    historyBytes: history * mebibyte,
  });
  return cluster;
}

function onMember(change: Partial<SimulatedMaster>): PracticeFault['inject'] {
  return (cluster, node) => Object.assign(etcdMasterIn(cluster, node), change);
}

function inDays(now: Date, days: number): number {
  return now.getTime() + days * dayMs;
}
