import { manualCsrName } from '../../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../../domain/run/activities.ts';
import type { FileWithHash } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { failure } from '../../failure.ts';
import { runScript } from '../run-script.ts';
import type { ManualCsrInput } from './manual-csr.ts';

/** Installs a kubelet client certificate: an existing one, one signed on the node, or the one issued for a manual CSR. */

/**
 * Points the kubelet's client certificate symlink at this file, if its hash is unchanged and the API server accepts
 * it for this node.
 */
export async function relinkCertificate(
  access: ClusterAccess,
  { kept, ...run }: RunRef & { kept: FileWithHash },
): Promise<ActivityResult> {
  const { changed } = await runScript(access, run, 'relink-certificate.sh', [kept.path, kept.sha256]);
  const sentence = changed
    ? `the kubelet's client certificate on ${run.node} is now a link to ${kept.path}`
    : `the kubelet's client certificate on ${run.node} was already linked`;
  return { changed, sentence };
}

/**
 * Signs a certificate with the cluster CA on the node, once per run, and makes the kubelet's kubeconfig reference it.
 * Throws `PreconditionFailed` if either file changed after approval. `issuedAt` is on the node's clock, ISO 8601.
 */
export async function signKubeletCertificate(
  access: ClusterAccess,
  { issuer, kubeconfigSha256, ...run }: RunRef & { issuer: FileWithHash; kubeconfigSha256: string },
): Promise<ActivityResult & { issuedAt: string }> {
  const args = [issuer.sha256, kubeconfigSha256];
  const { changed, values } = await runScript(access, run, 'issue-kubelet-certificate.sh', args);
  const { file = '', issuedAt = '' } = values;
  if (!/^\d{1,12}$/.test(issuedAt))
    throw failure('OutcomeUnknown', `${run.node}: the script did not report when the certificate was signed`);
  const sentence = `the kubelet on ${run.node} ${changed ? 'now' : 'already'} has ${file}, signed by ${issuer.path}`;
  return { changed, sentence, issuedAt: new Date(Number(issuedAt) * 1000).toISOString() };
}

/** Installs the issued certificate with the key on the node, once the API server accepts it for this node. */
export async function installKubeletCertificate(
  access: ClusterAccess,
  input: ManualCsrInput & { uid: string },
): Promise<ActivityResult> {
  const { node, runId, publicKeySha256, uid } = input;
  const name = manualCsrName(runId, node);
  const csr = await withApi(access, (api) => readCsr(api, name));
  if (!csr) throw failure('PreconditionFailed', `CSR ${name} no longer exists`);
  if (csr.metadata?.uid !== uid)
    throw failure('PreconditionFailed', `CSR ${name} was replaced by another with the same name`);
  const certificate = Buffer.from(csr.status?.certificate ?? '', 'base64').toString('utf8');
  if (certificate === '') throw failure('CsrNotIssued', `CSR ${name} has no certificate`);
  const { changed } = await runScript(access, input, 'install-certificate.sh', [publicKeySha256], {
    input: certificate,
  });
  const sentence = `the certificate from CSR ${name} ${changed ? 'is now' : 'was already'} installed for the kubelet on ${node}`;
  return { changed, sentence };
}
