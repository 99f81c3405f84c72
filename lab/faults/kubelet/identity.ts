import { during } from '../../../lib/progress.ts';
import { remove } from '../../cluster/api/client.ts';
import { mirrorPods } from '../../cluster/api/health.ts';
import { pairOf } from '../../cluster/certificates/cluster-pki.ts';
import {
  BOOTSTRAP_KUBECONFIG,
  KUBELET_KUBECONFIG,
  KUBELET_PKI,
  NODE_KUBECONFIGS,
} from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import {
  CURRENT_PEM,
  pemPath,
  removeCertificates,
  restoreCredential,
  saveCredential,
} from '../shared/kubelet-credential.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { kubeletJournal, readText, writeSecret } from '../shared/node-files.ts';
import { on, renewsItsLease, showNodeNotReady, untilHealthy } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';
import { writeRejectedBootstrapFile } from './bootstrap-credential.ts';

const NAME = 'kubelet-anonymous';

/** The incident that motivated this project. */
export const kubeletAnonymous: Fault = {
  name: NAME,
  onWorkers: true,
  sentence:
    "The kubelet's client certificate is gone and its bootstrap token is rejected, so it connects as system:anonymous.",
  symptom:
    "The node's mirror pods disappear, while its etcd and API server keep running; the kubelet journal repeats " +
    'system:anonymous and "cannot create certificate signing request: Unauthorized"; the Node becomes Unknown after 45 s.',
  heal: 'Restore the certificate, kubeconfig and bootstrap kubeconfig from the off-node backup; restart the kubelet.',
  break: breakKubelet,
  healByForce,
};

/** A common but unsafe workaround for the incident. */
export const kubeletAdminIdentity: Fault = {
  name: 'kubelet-admin-identity',
  sentence:
    'The kubelet was started with the cluster-admin kubeconfig; it runs as system:masters if no signer is running, and otherwise leaves the admin key on disk.',
  symptom:
    'The Node is Ready and no errors are reported; the kubeconfig and a kubelet-client-….pem contain a system:masters certificate.',
  heal: "Restore the node's own certificate and kubeconfig from the off-node backup; restart the kubelet.",

  async break(lab, node, { progress, signal }) {
    const since = new Date();
    await during(progress, `${node}: localhost.kubeconfig installed for the kubelet`, async () => {
      await saveCredential(lab, node);
      await stopKubelet(lab, node);
      await removeCertificates(lab, node);
      await writeSecret(lab, node, KUBELET_KUBECONFIG, await adminKubeconfig(lab, node));
      await startKubelet(lab, node);
    });
    const text = `${node}: the kubelet is using the admin key`;
    const works = async (): Promise<true | string> => {
      const renewed = await renewsItsLease(lab, node, since);
      if (renewed !== true) return renewed;
      return (
        (await on(lab, node, 'ls', KUBELET_PKI)).includes('kubelet-client-current.pem') ||
        'no certificate yet'
      );
    };
    await showWaiting(progress, text, works, { withinMs: 60_000, signal });
    await leaveKeyBehind(lab, node);
  },

  healByForce: restoreCredential,
};

async function breakKubelet(lab: Lab, node: string, options: FaultOptions): Promise<void> {
  const { progress, signal } = options;
  const since = new Date();
  await during(progress, `${node}: certificate removed, bootstrap token invalidated`, () =>
    removeCredentials(lab, node),
  );
  // Otherwise the stale mirror pods would show Running and Ready indefinitely.
  await during(progress, `${node}: mirror pods force-deleted`, () => deleteMirrorPods(lab, node));
  await startKubelet(lab, node);
  const text = `${node}: kubelet is system:anonymous, CSRs rejected, mirror pods gone`;
  const symptom = () => hasSymptom(lab, node, since);
  await showWaiting(progress, text, symptom, { withinMs: 2 * 60_000, signal, usually: '10 s' });
  await showNodeNotReady(lab, node, options);
}

async function removeCredentials(lab: Lab, node: string): Promise<void> {
  const { code } = await lab.sh(node, ['test', '-e', CURRENT_PEM]);
  // Injecting the fault a second time must not overwrite the backup.
  if (code === 0) {
    await saveFiles(lab, NAME, node, [
      `${KUBELET_PKI}/kubelet-client*`,
      KUBELET_KUBECONFIG,
      BOOTSTRAP_KUBECONFIG,
    ]);
  }
  await stopKubelet(lab, node);
  await removeCertificates(lab, node);
  await writeRejectedBootstrapFile(lab, node);
}

async function deleteMirrorPods(lab: Lab, node: string): Promise<void> {
  for (const pod of await mirrorPods(lab.api)) {
    if (pod.node !== node) continue;
    await remove(lab.api, `/api/v1/namespaces/${pod.namespace}/pods/${pod.name}?gracePeriodSeconds=0`);
  }
}

async function hasSymptom(lab: Lab, node: string, since: Date): Promise<true | string> {
  const journal = await kubeletJournal(lab, node, since);
  // Observations match this exact wording. Lines with escaped quotes may appear slightly earlier.
  if (!journal.includes('User "system:anonymous" cannot')) return 'no line about system:anonymous yet';
  if (!journal.includes('cannot create certificate signing request: Unauthorized'))
    return 'no rejected CSR yet';
  const left = (await mirrorPods(lab.api)).filter((pod) => pod.node === node).length;
  return left === 0 || `${left} mirror pods still exist`;
}

async function healByForce(lab: Lab, node: string, options: FaultOptions): Promise<void> {
  const since = new Date();
  if (isSaved(lab, NAME, node)) {
    await during(options.progress, `${node}: credentials restored`, () => restoreCredentials(lab, node));
  }
  // A crash-looping pod is caused by another fault.
  await untilHealthy(lab, node, since, { ...options, isPodHealthy: ({ ready, loops }) => ready || loops });
  deleteSavedFiles(lab, NAME, node);
}

async function restoreCredentials(lab: Lab, node: string): Promise<void> {
  await stopKubelet(lab, node);
  await removeCertificates(lab, node);
  await restoreFiles(lab, NAME, node);
  await startKubelet(lab, node);
}

async function adminKubeconfig(lab: Lab, node: string): Promise<string> {
  const text = await readText(lab, node, `${NODE_KUBECONFIGS}/localhost.kubeconfig`);
  if (text === undefined) throw new Error(`${node} has no localhost.kubeconfig`);
  return text;
}

/**
 * The kubelet stores the admin certificate in a file named after the current second. If its own certificate is signed
 * within the same second, it overwrites that file, so the lab recreates it.
 */
async function leaveKeyBehind(lab: Lab, node: string): Promise<void> {
  const script = `for f in ${KUBELET_PKI}/kubelet-client-*.pem; do openssl x509 -noout -subject -in "$f"; done`;
  if ((await on(lab, node, 'sh', '-c', script)).includes('system:masters')) return;
  const { cert, key } = pairOf(lab.pki, 'node-system-admin');
  await writeSecret(lab, node, pemPath('2026-01-02-03-04-05'), `${cert}${key}`);
}
