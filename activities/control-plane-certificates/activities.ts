import type { RenewalPlanInput } from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import { bindTo, bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import { inspectCertificates } from './inspect.ts';
import { backUpCertificates, renewKubeletCertificates, renewWithKubeadm } from './renew.ts';
import { restartControlPlane } from './restart.ts';
import { proveCertificatesInUse } from './verify.ts';

export function createRenewalActivities(registry: ClusterRegistry) {
  const on = bindTo(registry, ({ cluster, pins: { masters, scripts } }: RenewalPlanInput) => ({
    cluster,
    nodes: masters.map(({ node }) => node),
    scripts,
  }));
  return {
    inspectCertificates: bindToCluster(registry)(inspectCertificates),
    backUpCertificates: on(backUpCertificates),
    renewWithKubeadm: on(renewWithKubeadm),
    renewKubeletCertificates: on(renewKubeletCertificates),
    restartControlPlane: on(restartControlPlane),
    proveCertificatesInUse: on(proveCertificatesInUse),
  };
}

export type RenewalActivities = ReturnType<typeof createRenewalActivities>;
