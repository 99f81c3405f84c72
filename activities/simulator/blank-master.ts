import { dayMs } from '../../domain/cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { withKubeadmPki } from '../control-plane-certificates/simulated.ts';
import { etcdMasterIn, type EtcdModel } from './etcd/state.ts';
import { nodeIn, type SimulatedCluster } from './state.ts';

/** Makes this a kubeadm cluster in which one master has only the packages. */
export function reinstallMaster(cluster: EtcdModel, node: string, now = new Date()): void {
  const endsMs = now.getTime() + 200 * dayMs;
  withKubeadmPki(cluster, endsMs, endsMs);
  Object.assign(nodeIn(cluster, node), {
    blank: { hasNode: true, hasFiles: false },
    kubeletActive: false,
    apiServerHealthy: false,
  });
  Object.assign(etcdMasterIn(cluster, node), {
    data: 'lost',
    stopped: true,
    ready: false,
    kubelet: 'unauthenticated',
  });
}

export function describeBlankMasters({ masters }: Observation, cluster: SimulatedCluster): void {
  for (const { name, address, host } of masters) {
    if (!nodeIn(cluster, name).blank || !host?.known) continue;
    host.value.configuration = {
      addresses: [address],
      interfaces: [],
      kubelet: {},
      runtime: {},
      missingState: ['/etc/kubernetes/kubelet.conf', '/var/lib/etcd/member'],
      hasState: false,
      manifestDirectory: '/etc/kubernetes/manifests',
      manifests: [],
    };
  }
}
