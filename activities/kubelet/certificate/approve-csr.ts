import { matchCsr } from '../../../domain/cluster/kubelet/csr.ts';
import type { ClientCsr } from '../../../domain/cluster/observation.ts';
import type { ApproveCsrInput, KubeletActs } from '../../../domain/kubelet-auth-recovery/acts.ts';
import { certificateFault } from '../../../domain/kubelet-auth-recovery/proof.ts';
import { conditionOf, parseCsr } from '../../cluster/parse-objects.ts';
import { type Reach, withApi } from '../../connections/api/cluster-api.ts';
import { isConflict } from '../../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { Condition, CsrObject } from '../../connections/objects/objects.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { putApproval } from '../../connections/objects/writes.ts';
import { failure, isFailure } from '../../failure.ts';
import { pause, reportWaiting } from '../../heartbeat.ts';
import { lookAtNode } from '../observe-kubelet.ts';
import { listRequests } from './read-requests.ts';

const POLL_MS = 300;
const LOOK_MS = 15_000;
const WAIT_FOR_REQUEST_MS = 30_000;
const WAIT_FOR_CERTIFICATE_MS = 20_000;
/**
 * The first match may not be the last. The kubelet that our restart ended, or anybody with the token that every node
 * holds, may have filed one a moment earlier, and a kubelet waits only for the certificate of its newest request.
 */
const SETTLE_MS = 2000;
const MAX_TRIES = 5;
const APPROVAL_REASON = 'ApprovedByControlPlaneRecovery';

/**
 * Waits for the one new request since the restart that matches the approval, approves exactly that one, and waits for
 * its certificate. A node that has a valid certificate needs none of this. `by` goes into the approval's message, for
 * the audit.
 */
export async function approveKubeletCsr(
  reach: Reach,
  input: ApproveCsrInput,
  { by, settleMs = SETTLE_MS }: { by: string; settleMs?: number },
): ReturnType<KubeletActs['approveKubeletCsr']> {
  const { signal } = reach;
  const over = new AbortController();
  return await withApi(reach, async (api) => {
    // The node is asked while the request settles, since a kubelet that waits longer for its certificate is back much
    // later. Nothing is approved before both are known.
    const found = findRequest(api, input, AbortSignal.any([signal, over.signal]), settleMs);
    found.catch(() => {});
    if (await hasOwnCertificate(reach, input)) {
      over.abort();
      const sentence = `${input.node} already has a valid client certificate: there is nothing to approve`;
      return { changed: false, sentence, name: '', uid: '' };
    }
    const { name, uid } = await found;
    const isApproved = (csr: CsrObject) => matchCsr([parseCsr(csr)], input).match === 'one';
    const changed = await approveNamed(api, { name, uid }, isApproved, by);
    await waitUntilIssued(api, { name, uid }, signal);
    const sentence = changed
      ? `approved request ${name} of ${input.commonName}; its certificate is issued`
      : `request ${name} of ${input.commonName} was approved already; its certificate is issued`;
    return { changed, sentence, name, uid };
  });
}

/**
 * Somebody may have approved the request by hand while the step was blocked. The kubelet then files no other, and
 * waiting for one would never end. If the node cannot be asked, we go on: the request is in the API.
 */
async function hasOwnCertificate({ lane, signal }: Reach, { node }: ApproveCsrInput): Promise<boolean> {
  try {
    const { kubelet } = await lookAtNode(lane, node, { signal, timeoutMs: LOOK_MS });
    return certificateFault(kubelet.clientCertificate, node, kubelet.nodeTime) === undefined;
  } catch {
    signal.throwIfAborted();
    return false;
  }
}

/** The only match. A pending one must still be the only one after `settleMs`. */
async function findRequest(
  api: Kubernetes,
  input: ApproveCsrInput,
  signal: AbortSignal,
  settleMs: number,
): Promise<ClientCsr> {
  const deadline = Date.now() + WAIT_FOR_REQUEST_MS;
  let seen: string | undefined;
  for (;;) {
    const found = matchCsr(await listRequests(api), input);
    if (found.match === 'several') throw severalMatch(found.csrs);
    if (found.match === 'one') {
      if (found.csr.uid === seen || found.csr.state === 'Approved') return found.csr;
      seen = found.csr.uid;
      await pause(settleMs, signal);
      continue;
    }
    const [closed] = found.closed;
    if (closed)
      throw failure('CsrDenied', `request ${closed.name} of ${input.commonName} is ${closed.state}`);
    if (Date.now() >= deadline) {
      throw failure('CsrNotYetThere', `no new request of ${input.commonName} since the restart`);
    }
    reportWaiting([`${input.commonName} has not created a CSR since the restart`]);
    await pause(POLL_MS, signal);
  }
}

function severalMatch(csrs: ClientCsr[]): Error {
  const names = csrs.map(({ name, uid }) => `${name} (${uid})`).join(', ');
  return failure('TwoMatchingCsrs', `${csrs.length} new requests match, so none is approved: ${names}`);
}

/** A name can be used again for another request; a UID cannot. */
type Named = Pick<ClientCsr, 'name' | 'uid'>;

/**
 * False when it was approved already. `isApproved` judges the very object that is sent back: whether it is still what a
 * person has approved.
 */
export async function approveNamed(
  api: Kubernetes,
  named: Named,
  isApproved: (csr: CsrObject) => boolean,
  by: string,
): Promise<boolean> {
  const { name } = named;
  const approval: Condition = {
    type: 'Approved',
    status: 'True',
    reason: APPROVAL_REASON,
    message: `approved on behalf of a person by ${by}`,
  };
  for (let tries = 1; ; tries++) {
    const csr = await readNamed(api, named);
    if (!isApproved(csr))
      throw failure('PreconditionFailed', `request ${name} is no longer what was approved`);
    if (conditionOf(csr.status?.conditions, 'Approved')) return false;
    try {
      await putApproval(api, csr, approval);
      return true;
    } catch (error) {
      if (isConflict(error) && tries < MAX_TRIES) continue;
      // The answer was lost, but perhaps not the approval.
      if (isFailure(error, 'ApiUnreachable') && (await isApprovedByUs(api, named, approval))) return true;
      throw isConflict(error) ? failure('ApiUnreachable', `request ${name} changes too fast`) : error;
    }
  }
}

async function readNamed(api: Kubernetes, { name, uid }: Named): Promise<CsrObject> {
  const csr = await readCsr(api, name);
  if (!csr) throw failure('CsrNotYetThere', `request ${name} is gone`);
  if (csr.metadata?.uid === uid) return csr;
  throw failure('PreconditionFailed', `request ${name} was replaced by another`);
}

async function isApprovedByUs(api: Kubernetes, { name, uid }: Named, approval: Condition): Promise<boolean> {
  const csr = await readCsr(api, name).catch(() => undefined);
  if (csr?.metadata?.uid !== uid) return false;
  const found = conditionOf(csr?.status?.conditions, 'Approved');
  return found !== undefined && found.reason === approval.reason && found.message === approval.message;
}

/** Throws `CsrNotIssued` when nobody signs it in time, and `CsrDenied` when it was denied or has failed. */
export async function waitUntilIssued(
  api: Kubernetes,
  { name, uid }: Named,
  signal: AbortSignal,
): Promise<void> {
  const deadline = Date.now() + WAIT_FOR_CERTIFICATE_MS;
  for (;;) {
    const csr = await readCsr(api, name);
    if (csr?.metadata?.uid !== uid)
      throw failure('PreconditionFailed', `request ${name} is gone, or was replaced by another`);
    const { state, issued } = parseCsr(csr);
    if (issued) return;
    if (state === 'Denied' || state === 'Failed') {
      throw failure('CsrDenied', `request ${name} was approved, but is now ${state}`);
    }
    if (Date.now() >= deadline) {
      throw failure(
        'CsrNotIssued',
        `request ${name} is approved but not signed: check that the controller manager is running`,
      );
    }
    reportWaiting([`CSR ${name} is approved, but the controller manager has not signed it`]);
    await pause(POLL_MS, signal);
  }
}
