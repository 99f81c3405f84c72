import { manualCsrName } from '../../../domain/cluster/kubelet/names.ts';
import { withApi } from '../../connections/api/cluster-api.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { failure } from '../../failure.ts';
import { type KubeletActivity, runScript } from '../run-script.ts';

/** Installs a kubelet client certificate: an existing one, one signed on the node, or the one issued for a manual CSR. */

export const relinkCertificate: KubeletActivity<'relinkCertificate'> = async (access, { kept, ...run }) => {
  const { changed } = await runScript(access, run, 'relink-certificate.sh', [kept.path, kept.sha256]);
  const sentence = changed
    ? `the kubelet's client certificate on ${run.node} is now a link to ${kept.path}`
    : `the kubelet's client certificate on ${run.node} was already linked`;
  return { changed, sentence };
};

export const signKubeletCertificate: KubeletActivity<'signKubeletCertificate'> = async (
  access,
  { issuer, kubeconfigSha256, ...run },
) => {
  const args = [issuer.sha256, kubeconfigSha256];
  const { changed, values } = await runScript(access, run, 'issue-kubelet-certificate.sh', args);
  const { file = '', issuedAt = '' } = values;
  if (!/^\d{1,12}$/.test(issuedAt))
    throw failure('OutcomeUnknown', `${run.node}: the script did not report when the certificate was signed`);
  const sentence = `the kubelet on ${run.node} ${changed ? 'now' : 'already'} has ${file}, signed by ${issuer.path}`;
  return { changed, sentence, issuedAt: new Date(Number(issuedAt) * 1000).toISOString() };
};

export const installKubeletCertificate: KubeletActivity<'installKubeletCertificate'> = async (
  access,
  input,
) => {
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
};
