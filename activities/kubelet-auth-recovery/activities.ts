import type { Conclusion, NodeRef, RunRef } from '../../domain/run/activities.ts';
import {
  type ApproveCsrInput,
  approveKubeletCsr,
  noteWaitingRequest,
  recordCsrs,
} from '../cluster/kubelet/approve-csr.ts';
import { backUpKubelet, concludeRun, restoreKubeletBackup } from '../cluster/kubelet/back-up.ts';
import { restartKubelet } from '../cluster/kubelet/restart.ts';
import { bindTo, type ClusterRegistry } from '../common/cluster-registry.ts';
import { ourName } from '../common/our-name.ts';
import { withNode } from '../common/worker-access.ts';
import { installBootstrapCredential, installDurableBootstrap } from './install-bootstrap.ts';
import {
  approveOwnRequest,
  fileKubeletRequest,
  installKubeletCertificate,
  makeKubeletKey,
  type ManualCsrInput,
  relinkCertificate,
  signKubeletCertificate,
} from './manual-csr.ts';
import { lendAdmin, withdrawAdmin } from './temporary-admin.ts';

type OnNode = NodeRef & Partial<Pick<RunRef, 'scripts'>>;

/** Each activity makes one change and checks the current state first, so it is safe to retry. */
export function createKubeletActivities(registry: ClusterRegistry) {
  const on = bindTo(registry, ({ cluster, node, scripts }: OnNode) => ({ cluster, nodes: [node], scripts }));
  return {
    backUpKubelet: on(backUpKubelet),
    installBootstrapCredential: on(installBootstrapCredential),
    recordCsrs: on(recordCsrs),
    restartKubelet: on(restartKubelet),
    approveKubeletCsr: on((access, input: ApproveCsrInput) =>
      approveKubeletCsr(access, input, { by: ourName() }),
    ),
    installDurableBootstrap: on(installDurableBootstrap),
    restoreKubeletBackup: on(restoreKubeletBackup),
    // KubeletRestart also concludes runs on worker nodes.
    concludeRun: (input: RunRef & { how: Conclusion }) =>
      withNode(registry, input, (access) => concludeRun(access, input)),
    noteWaitingRequest: on(noteWaitingRequest),
    relinkCertificate: on(relinkCertificate),
    signKubeletCertificate: on(signKubeletCertificate),
    makeKubeletKey: on(makeKubeletKey),
    fileKubeletRequest: on(fileKubeletRequest),
    approveOwnRequest: on((access, input: ManualCsrInput & { uid: string }) =>
      approveOwnRequest(access, input, ourName()),
    ),
    installKubeletCertificate: on(installKubeletCertificate),
    withdrawAdmin: on(withdrawAdmin),
    lendAdmin: on(lendAdmin),
  };
}

export type KubeletActivities = ReturnType<typeof createKubeletActivities>;
