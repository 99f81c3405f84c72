import 'reflect-metadata';
import { createHash } from 'node:crypto';
import { Pkcs10CertificateRequest } from '@peculiar/x509';
import { mismatchesOf } from '../../../domain/cluster/kubelet/csr.ts';
import { clientSigner, ownRequestName } from '../../../domain/cluster/kubelet/names.ts';
import type { KubeletActs, OwnRequestInput } from '../../../domain/kubelet-auth-recovery/acts.ts';
import type { RunRef } from '../../../domain/run/acts.ts';
import { parseCsr } from '../../cluster/parse-objects.ts';
import { type Reach, withApi } from '../../connections/api/cluster-api.ts';
import { isConflict } from '../../connections/api/kubernetes-errors.ts';
import type { CsrObject } from '../../connections/objects/objects.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { createCsr } from '../../connections/objects/writes.ts';
import { failure } from '../../failure.ts';
import { runScript } from '../run-script.ts';
import { approveNamed, waitUntilIssued } from './approve-csr.ts';

/**
 * The "manual CSR" strategy: cpr creates the CSR for the node. The key is generated on the node and never leaves it.
 * The CSR and certificate are not secret, but are reread when needed to keep them out of the workflow history.
 */

export async function makeKubeletKey(reach: Reach, run: RunRef): ReturnType<KubeletActs['makeKubeletKey']> {
  const { changed, values } = await runScript(reach, run, 'make-kubelet-key.sh');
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

export async function fileKubeletRequest(
  reach: Reach,
  input: OwnRequestInput,
): ReturnType<KubeletActs['fileKubeletRequest']> {
  const { node, runId, publicKeySha256 } = input;
  const name = ownRequestName(runId, node);
  const { values } = await runScript(reach, input, 'make-kubelet-key.sh');
  if (values['publicKeySha256'] !== publicKeySha256)
    throw failure('PreconditionFailed', `${node}: the key differs from the one generated earlier`);
  return await withApi(reach, async (api) => {
    const present = await readCsr(api, name);
    if (present) {
      refuseDenied(present);
      const sentence = `CSR ${name} already exists`;
      return { changed: false, sentence, name, uid: uidOfOwn(present, input) };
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
    return { changed: true, sentence, name, uid: uidOfOwn(created, input) };
  });
}

export async function approveOwnRequest(
  reach: Reach,
  input: OwnRequestInput & { uid: string },
  by: string,
): ReturnType<KubeletActs['approveOwnRequest']> {
  const { uid } = input;
  const name = ownRequestName(input.runId, input.node);
  return await withApi(reach, async (api) => {
    const isOwn = (csr: CsrObject) => uidOfOwn(csr, input) === uid;
    const changed = await approveNamed(api, { name, uid }, isOwn, by);
    await waitUntilIssued(api, { name, uid }, reach.signal);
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
function uidOfOwn(csr: CsrObject, { csr: predicate, publicKeySha256 }: OwnRequestInput): string {
  const name = csr.metadata?.name ?? 'without a name';
  const wrong = mismatchesOf(parseCsr(csr), predicate);
  if (publicKeyHash(csr.spec?.request ?? '') !== publicKeySha256) wrong.push('a different public key');
  if (wrong.length === 0) return csr.metadata?.uid ?? '';
  throw failure('PreconditionFailed', `CSR ${name} is not the one that cpr created: ${wrong.join(', ')}`);
}

/** Matches the output of `openssl req -pubkey | sha256sum`. */
function publicKeyHash(request: string): string {
  try {
    const { publicKey } = new Pkcs10CertificateRequest(Buffer.from(request, 'base64').toString('utf8'));
    const base64 = Buffer.from(publicKey.rawData).toString('base64');
    const lines = base64.match(/.{1,64}/g) ?? [];
    const pem = ['-----BEGIN PUBLIC KEY-----', ...lines, '-----END PUBLIC KEY-----', ''].join('\n');
    return createHash('sha256').update(pem).digest('hex');
  } catch {
    return 'unreadable';
  }
}
