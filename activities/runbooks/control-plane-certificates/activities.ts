import type { RenewalPlanInput } from '../../../domain/runbooks/control-plane-certificates/parameters.ts';
import { type ClusterRegistry, withCluster } from '../../cluster-registry.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { inspectCertificates } from './inspect.ts';
import { backUpCertificates, renewKubeletCertificates, renewWithKubeadm } from './renew.ts';
import { restartControlPlane } from './restart.ts';
import { proveCertificatesInUse } from './verify.ts';

export function createRenewalActivities(registry: ClusterRegistry) {
  const on =
    <Input extends RenewalPlanInput, T>(work: (access: ClusterAccess, input: Input) => Promise<T>) =>
    (input: Input) => {
      const { masters, scripts } = input.pins;
      const target = { cluster: input.cluster, nodes: masters.map(({ node }) => node), scripts };
      return withCluster(registry, target, (access) => work(access, input));
    };
  return {
    inspectCertificates: ({ cluster }: { cluster: string }) =>
      withCluster(registry, { cluster }, inspectCertificates),
    backUpCertificates: on(backUpCertificates),
    renewWithKubeadm: on(renewWithKubeadm),
    renewKubeletCertificates: on(renewKubeletCertificates),
    restartControlPlane: on(restartControlPlane),
    proveCertificatesInUse: on(proveCertificatesInUse),
  };
}

export type RenewalActivities = ReturnType<typeof createRenewalActivities>;
