import { peerUrl } from '../../domain/cluster/etcd/addresses.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import { known, notOnPlatform } from '../../domain/cluster/reading.ts';
import { onPlatform, perPlatform } from '../../domain/platform/index.ts';
import { serving, tick } from './etcd/operator.ts';
import { etcdMasterIn, type EtcdModel } from './etcd/state.ts';
import { describeKubeadmFiles } from './observations/kubelet.ts';

/** What a platform does on its own, and how its observations differ from the samples, which are OpenShift's. */
interface PlatformSimulation {
  tick: typeof tick;
  adaptKubelet: typeof describeKubeadmFiles;
  adaptEtcd: typeof withoutOperator;
}

export const simulationOf = perPlatform<PlatformSimulation>({
  openshift: { tick, adaptKubelet: () => {}, adaptEtcd: (observation) => observation },
  kubeadm: { tick: () => {}, adaptKubelet: describeKubeadmFiles, adaptEtcd: withoutOperator },
});

function withoutOperator(observation: EtcdObservation, cluster: EtcdModel): EtcdObservation {
  for (const master of observation.masters) {
    Object.assign(master, {
      certificates: notOnPlatform,
      machine: known({ state: 'none' }, 'the inventory'),
    });
    if (!master.host.known) continue;
    const host = master.host.value;
    const apiServerReady = serving(cluster, master.name) !== undefined;
    Object.assign(host, {
      kubeletResponds: true,
      apiServerReady,
      peerUrl: peerUrl(etcdMasterIn(cluster, master.name).address),
    });
    if (host.manifest.state === 'quarantined') master.pod = known({ state: 'absent' }, master.pod.source);
  }
  return {
    ...observation,
    ...onPlatform(cluster),
    operator: notOnPlatform,
    version: notOnPlatform,
    pools: notOnPlatform,
  };
}
