import { createHash } from 'node:crypto';
import { mismatchesOf } from '../../domain/cluster/kubelet/csr.ts';
import { clientSigner, type CsrPredicate, manualCsrName } from '../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import type { FileWithHash } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { Pkcs10CertificateRequest } from '../../lib/x509.ts';
import { parseCsr } from '../cluster/control-plane/parse/objects.ts';
import { approveCsr, waitUntilIssued } from '../cluster/kubelet/approve-csr.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { isConflict } from '../connections/api/kubernetes-errors.ts';
import type { CsrObject } from '../connections/objects/objects.ts';
import { readCsr } from '../connections/objects/reads.ts';
import { createCsr } from '../connections/objects/writes.ts';

export interface ManualCsrInput extends RunRef {
  publicKeySha256: string;
  csr: CsrPredicate;
}

/**
 * The "manual CSR" strategy: cpr creates the CSR for the node. The key is generated on the node and never leaves it.
 * The CSR and certificate are not secret, but are reread when needed to keep them out of the workflow history.
 */

/** Generates a private key that never leaves the node. Returns the hash of the public key in PEM form. */
export async function makeKubeletKey(
  access: ClusterAccess,
  run: RunRef,
): Promise<ActivityResult & { publicKeySha256: string }> {
  const { changed, values } = await runScript(access, run, 'make-kubelet-key.sh');
  const { publicKeySha256 = '' } = values;
  if (!/^[0-9a-f]{64}$/.test(publicKeySha256))
    throw failure('OutcomeUnknown', `${run.node}: the script returned no public key hash`);
  const made = changed ? `generated a key on ${run.node}` : `the key on ${run.node} already exists`;
  return {
    changed,
    sentence: `${made}; the SHA-256 of its public key is ${publicKeySha256}`,
    publicKeySha256,
  };
}

/** Submits a CSR for that key, named after this run. An existing CSR with that name must be identical. */
export async function fileKubeletRequest(
  access: ClusterAccess,
  input: ManualCsrInput,
): Promise<ActivityResult & { name: string; uid: string }> {
  const name = manualCsrName(input.runId, input.node);
  const request = await readOwnRequest(access, input);
  return await withApi(access, async (api) => {
    const existing = await readCsr(api, name);
    if (existing) {
      refuseDenied(existing);
      const sentence = `CSR ${name} already exists`;
      return { changed: false, sentence, name, uid: verifiedUid(existing, input) };
    }
    const created = await createCsr(api, name, {
      request: Buffer.from(request, 'utf8').toString('base64'),
      signerName: clientSigner,
      usages: ['digital signature', 'client auth'],
    }).catch(async (error: unknown) => {
      // An earlier attempt may have created the CSR and lost the response. It is verified like any other.
      const filed = isConflict(error) ? await readCsr(api, name) : undefined;
      if (filed) return filed;
      throw error;
    });
    const sentence = `created CSR ${name} for ${input.csr.commonName}`;
    return { changed: true, sentence, name, uid: verifiedUid(created, input) };
  });
}

/** Returns the node's signing request. The plan cannot name the key, so the input is compared with the node. */
async function readOwnRequest(access: ClusterAccess, input: ManualCsrInput): Promise<string> {
  const { values } = await runScript(access, input, 'make-kubelet-key.sh');
  if (values['publicKeySha256'] === input.publicKeySha256) return values['request'] ?? '';
  throw failure('PreconditionFailed', `${input.node}: the key differs from the one generated earlier`);
}

/** Approves exactly this CSR if its public key matches the node's key, and waits for the certificate. */
export async function approveOwnRequest(
  access: ClusterAccess,
  input: ManualCsrInput & { uid: string },
  by: string,
): Promise<ActivityResult> {
  const { uid } = input;
  const name = manualCsrName(input.runId, input.node);
  await readOwnRequest(access, input);
  return await withApi(access, async (api) => {
    const isOwn = (csr: CsrObject) => verifiedUid(csr, input) === uid;
    const changed = await approveCsr(api, { name, uid }, isOwn, by);
    await waitUntilIssued(api, { name, uid }, access.signal);
    const sentence = changed
      ? `approved CSR ${name}, which matches the key on ${input.node}; its certificate is issued`
      : `CSR ${name} was already approved; its certificate is issued`;
    return { changed, sentence };
  });
}

/** A denied or failed CSR cannot be approved or recreated until it is deleted. */
function refuseDenied(csr: CsrObject): void {
  const { name, state } = parseCsr(csr);
  if (state === 'Denied' || state === 'Failed')
    throw failure('CsrDenied', `CSR ${name} already exists and is ${state}`);
}

/** Throws `PreconditionFailed` unless subject, usages, requester and public key match the CSR that cpr created. */
function verifiedUid(csr: CsrObject, { csr: predicate, publicKeySha256 }: ManualCsrInput): string {
  const name = csr.metadata?.name ?? 'without a name';
  const mismatches = mismatchesOf(parseCsr(csr), predicate);
  if (publicKeyHash(csr.spec?.request ?? '') !== publicKeySha256) mismatches.push('a different public key');
  if (mismatches.length === 0) return csr.metadata?.uid ?? '';
  throw failure(
    'PreconditionFailed',
    `CSR ${name} is not the one that cpr created: ${mismatches.join(', ')}`,
  );
}

/** Matches the output of `openssl req -pubkey | sha256sum`. */
function publicKeyHash(request: string): string {
  try {
    const { publicKey } = new Pkcs10CertificateRequest(Buffer.from(request, 'base64').toString('utf8'));
    return createHash('sha256')
      .update(`${publicKey.toString('pem')}\n`)
      .digest('hex');
  } catch {
    return 'unreadable';
  }
}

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
  const has = changed ? 'now has' : 'already has';
  const sentence = `the kubelet on ${run.node} ${has} ${file}, signed by ${issuer.path}`;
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
  const installed = changed ? 'is now installed' : 'was already installed';
  const sentence = `the certificate from CSR ${name} ${installed} for the kubelet on ${node}`;
  return { changed, sentence };
}
