import type { ActivityResult, Conclusion, NodeRef, RunRef } from '../../domain/run/activities.ts';
import type { FileWithHash } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import type { NextCredential } from '../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { type ApproveCsrInput, approveKubeletCsr } from '../cluster/kubelet/approve-csr.ts';
import { backUpKubelet, concludeRun, restoreKubeletBackup } from '../cluster/kubelet/back-up.ts';
import { noteWaitingRequest, recordCsrs } from '../cluster/kubelet/read-csrs.ts';
import { restartKubelet } from '../cluster/kubelet/restart.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { bindTo, type ClusterRegistry } from '../common/cluster-registry.ts';
import { ourName } from '../common/our-name.ts';
import { withNode } from '../common/worker-access.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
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

/** Break-glass: gives the kubelet a copy of an admin kubeconfig that is on this master. */
async function lendAdmin(
  access: ClusterAccess,
  input: RunRef & {
    admin: FileWithHash;
    place: 'bootstrap' | 'kubeconfig';
    /** Hash of the bootstrap kubeconfig that may be replaced, or `missing`. */
    expectedBootstrapSha256: string;
  },
): Promise<ActivityResult> {
  const { node, admin, place, expectedBootstrapSha256 } = input;
  const args = [admin.path, admin.sha256, place, expectedBootstrapSha256];
  const { changed } = await runScript(access, input, 'install-admin.sh', args);
  const what = place === 'bootstrap' ? 'bootstrap kubeconfig' : 'kubeconfig';
  const sentence = changed
    ? `BREAK-GLASS: the kubelet's ${what} on ${node} is now a copy of ${admin.path}`
    : `the kubelet's ${what} on ${node} was already a copy of ${admin.path}`;
  return { changed, sentence };
}

/**
 * Removes cluster-admin from the kubelet's kubeconfig and client certificates, but not from the bootstrap kubeconfig.
 * `means` is the credential the kubelet will use instead, checked immediately before; throws `PreconditionFailed` if
 * the API server rejects it.
 */
async function withdrawAdmin(
  access: ClusterAccess,
  input: RunRef & { means: NextCredential },
): Promise<ActivityResult> {
  const { changed, values } = await runScript(access, input, 'withdraw-admin.sh', [input.means]);
  const removed = (values['removed'] ?? '').split(' ').join(', ');
  const sentence = changed
    ? `cluster-admin was removed from ${removed} on ${input.node}`
    : `cluster-admin was already removed on ${input.node}`;
  return { changed, sentence };
}
