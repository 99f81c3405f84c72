import type { RunRef } from '../../domain/run/activities.ts';
import type { KubeletRestartActivities } from '../../domain/runbooks/kubelet-restart/activities.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { DetailedObservations } from '../contract.ts';
import { withNode } from '../worker-access.ts';
import { examineKubelets } from './examine-kubelets.ts';
import { keepKubeletTraces, restartRuntime, restartStalledKubelet } from './restart.ts';
import { proveKubeletServes } from './verify-kubelet.ts';

export function createKubeletRestartActivities(
  registry: ClusterRegistry,
): Pick<DetailedObservations, 'examineKubelets'> & KubeletRestartActivities {
  const on =
    <Input extends RunRef, T>(work: (access: ClusterAccess, input: Input) => Promise<T>) =>
    (input: Input) =>
      withNode(registry, input, (access) => work(access, input));
  return {
    examineKubelets: (input) =>
      withCluster(registry, { cluster: input.cluster }, (access) => examineKubelets(registry, access, input)),
    keepKubeletTraces: on(keepKubeletTraces),
    restartRuntime: on(restartRuntime),
    restartStalledKubelet: on(restartStalledKubelet),
    proveKubeletServes: on(proveKubeletServes),
  };
}
