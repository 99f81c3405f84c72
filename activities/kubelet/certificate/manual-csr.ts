import 'reflect-metadata';
import { createHash } from 'node:crypto';
import { Pkcs10CertificateRequest } from '@peculiar/x509';
import { mismatchesOf } from '../../../domain/cluster/kubelet/csr.ts';
import { clientSigner, type CsrPredicate, manualCsrName } from '../../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../../domain/run/activities.ts';
import { parseCsr } from '../../cluster/parse-objects.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { isConflict } from '../../connections/api/kubernetes-errors.ts';
import type { CsrObject } from '../../connections/objects/objects.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { createCsr } from '../../connections/objects/writes.ts';
import { failure } from '../../failure.ts';
import { runScript } from '../run-script.ts';
import { approveCsr, waitUntilIssued } from './approve-csr.ts';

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
  const { node, runId, publicKeySha256 } = input;
  const name = manualCsrName(runId, node);
  const { values } = await runScript(access, input, 'make-kubelet-key.sh');
  if (values['publicKeySha256'] !== publicKeySha256)
    throw failure('PreconditionFailed', `${node}: the key differs from the one generated earlier`);
  return await withApi(access, async (api) => {
    const existing = await readCsr(api, name);
    if (existing) {
      refuseDenied(existing);
      const sentence = `CSR ${name} already exists`;
      return { changed: false, sentence, name, uid: verifiedUid(existing, input) };
    }
    const created = await createCsr(api, name, {
      request: Buffer.from(values['request'] ?? '', 'utf8').toString('base64'),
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

/** Approves exactly this CSR if its public key matches the node's key, and waits for the certificate. */
export async function approveOwnRequest(
  access: ClusterAccess,
  input: ManualCsrInput & { uid: string },
  by: string,
): Promise<ActivityResult> {
  const { uid } = input;
  const name = manualCsrName(input.runId, input.node);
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
