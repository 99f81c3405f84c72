import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeIdentity } from '../../../lab/cluster/install.ts';
import { NODE_KUBECONFIGS } from '../../../lab/cluster/node-files/paths.ts';
import { adminKubeconfig } from '../../../lab/handle.ts';
import type { Lab } from '../../../lab/lab.ts';

const rbac = join(import.meta.dirname, '../../../deploy/rbac');
const apiServerNamespace = ['-n', 'openshift-kube-apiserver'];

/**
 * Removes the account that the lab created for `cpr`, so that the lab resembles a cluster that was never set up. Also
 * creates OpenShift's node-kubeconfigs secret from the corresponding file on a master.
 */
export async function removeAccount(lab: Lab): Promise<void> {
  await lab.kubectl(['delete', '--ignore-not-found', '-f', rbac]);
  const { stdout } = await lab.sh('master-0', ['cat', `${NODE_KUBECONFIGS}/localhost.kubeconfig`]);
  const manifest = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'node-kubeconfigs', namespace: 'openshift-kube-apiserver' },
    stringData: { 'localhost.kubeconfig': stdout },
  };
  await lab.kubectl(['apply', '-f', '-'], { input: JSON.stringify(manifest) });
}

export async function restoreAccount(lab: Lab): Promise<void> {
  await lab.kubectl(['delete', ...apiServerNamespace, 'secret', 'node-kubeconfigs']);
  await makeIdentity(lab);
}

/** Writes an admin kubeconfig like the installer's, which does not trust the masters' localhost certificates. */
export async function writeAdminKubeconfig(lab: Lab, directory: string): Promise<string> {
  const text = await readFile(adminKubeconfig(lab.settings), 'utf8');
  const signers = ['kube-apiserver-lb-signer', 'kube-apiserver-service-network-signer'];
  const bundle = signers.map((signer) => lab.pki.read(`${signer}.crt`)).join('\n');
  const file = join(directory, 'admin.kubeconfig');
  const data = `certificate-authority-data: ${Buffer.from(bundle).toString('base64')}`;
  await writeFile(file, text.replace(/certificate-authority-data: \S+/, data), { mode: 0o600 });
  return file;
}
