import type { RunRef } from '../../domain/run/activities.ts';
import { type ClusterRegistry, withCluster } from '../common/cluster-registry.ts';
import { withNode } from '../common/worker-access.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { type DetailedObservationInput, examineKubelets } from './examine-kubelets.ts';
import { keepKubeletTraces, proveKubeletServes, restartRuntime, restartStalledKubelet } from './restart.ts';

export function createKubeletRestartActivities(registry: ClusterRegistry) {
  const on =
    <Input extends RunRef, T>(work: (access: ClusterAccess, input: Input) => Promise<T>) =>
    (input: Input) =>
      withNode(registry, input, (access) => work(access, input));
  return {
    examineKubelets: (input: DetailedObservationInput) =>
      withCluster(registry, { cluster: input.cluster }, (access) => examineKubelets(registry, access, input)),
    keepKubeletTraces: on(keepKubeletTraces),
    restartRuntime: on(restartRuntime),
    restartStalledKubelet: on(restartStalledKubelet),
    proveKubeletServes: on(proveKubeletServes),
  };
}

export type KubeletRestartActivities = ReturnType<typeof createKubeletRestartActivities>;
