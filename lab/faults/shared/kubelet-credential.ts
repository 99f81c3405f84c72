import { createPrivateKey, X509Certificate } from 'node:crypto';
import { during } from '../../../lib/progress.ts';
import { CSRS, listCsrs } from '../../cluster/api/signing-requests.ts';
import { KUBELET_KUBECONFIG, KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { KUBELET_CONF } from '../../kubeadm/paths.ts';
import type { FaultOptions } from '../fault.ts';
import { startKubelet, stopKubelet } from './kubelet-unit.ts';
import { readText, writeSecret } from './node-files.ts';
import { on, untilHealthy } from './node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from './saved-files.ts';

export const CURRENT_PEM = `${KUBELET_PKI}/kubelet-client-current.pem`;

/** All credential faults share one backup, so that removing any of them restores the node's own identity. */
const SAVED = 'kubelet-credential';

/** Backs up the certificate and kubeconfig off the node, unless they are already broken. */
export async function saveCredential(lab: Lab, node: string): Promise<void> {
  if (!(await isOwnIdentity(lab, node))) return;
  await saveFiles(lab, SAVED, node, [`${KUBELET_PKI}/kubelet-client*`, KUBELET_KUBECONFIG]);
}

/**
 * Whether the kubelet's kubeconfig uses a valid, symlinked certificate and key for this node. A kubelet that was given
 * cluster-admin may have such a certificate without using it.
 */
export async function isOwnIdentity(lab: Lab, node: string): Promise<boolean> {
  const { code } = await lab.sh(node, ['test', '-L', CURRENT_PEM]);
  const pem = await readText(lab, node, CURRENT_PEM);
  const kubeconfig = await readText(
    lab,
    node,
    lab.platform === 'kubeadm' ? KUBELET_CONF : KUBELET_KUBECONFIG,
  );
  if (!kubeconfig?.includes(CURRENT_PEM)) return false;
  return code === 0 && pem !== undefined && isCertificateOf(pem, node, lab.pki.read('csr-signer.crt'));
}

export function isCertificateOf(pem: string, node: string, signer: string): boolean {
  try {
    const certificate = new X509Certificate(pem);
    return (
      certificate.subject === `O=system:nodes\nCN=system:node:${node}` &&
      Date.parse(certificate.validTo) > Date.now() &&
      certificate.checkPrivateKey(createPrivateKey(pem)) &&
      certificate.verify(new X509Certificate(signer).publicKey)
    );
  } catch {
    return false;
  }
}

/** The kubelet names its files after the second in which it wrote them. */
export function pemPath(stamp: string): string {
  return `${KUBELET_PKI}/kubelet-client-${stamp}.pem`;
}

/** Installs `content` as the client certificate the way the kubelet does: a file and a symlink to it. */
export async function putCertificate(lab: Lab, node: string, content: string): Promise<void> {
  const path = pemPath('2026-01-02-03-04-05');
  await removeCertificates(lab, node);
  await writeSecret(lab, node, path, content);
  await on(lab, node, 'ln', '-sfn', path, CURRENT_PEM);
}

export async function removeCertificates(lab: Lab, node: string): Promise<void> {
  await on(lab, node, 'sh', '-c', `rm -f ${KUBELET_PKI}/kubelet-client*`);
}

/** Restores the node's own certificate and kubeconfig. Other faults handle the bootstrap kubeconfig. */
export async function restoreCredential(lab: Lab, node: string, options: FaultOptions): Promise<void> {
  const since = new Date();
  if (isSaved(lab, SAVED, node)) {
    await during(options.progress, `${node}: certificate and kubeconfig restored`, async () => {
      await stopKubelet(lab, node);
      await removeCertificates(lab, node);
      await restoreFiles(lab, SAVED, node);
      await startKubelet(lab, node);
    });
  }
  await untilHealthy(lab, node, since, options);
  await deletePending(lab, node);
  deleteSavedFiles(lab, SAVED, node);
}

/** A healthy node's pending CSRs remain for a day and would interfere with the next test. */
export async function deletePending(lab: Lab, node: string): Promise<void> {
  for (const csr of await listCsrs(lab.api)) {
    if (csr.node === node && csr.pending) await lab.api.send('DELETE', `${CSRS}/${csr.name}`);
  }
}
