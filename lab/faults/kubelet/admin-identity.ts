import { during } from '../../../lib/progress.ts';
import { pairOf } from '../../cluster/certificates/cluster-pki.ts';
import { KUBELET_KUBECONFIG, KUBELET_PKI, NODE_KUBECONFIGS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import {
  pemPath,
  removeCertificates,
  restoreCredential,
  saveCredential,
} from '../shared/kubelet-credential.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { readText, writeSecret } from '../shared/node-files.ts';
import { on, renewsItsLease } from '../shared/node-health.ts';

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
