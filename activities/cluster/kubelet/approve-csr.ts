import { matchCsr } from '../../../domain/cluster/kubelet/csr.ts';
import type { CsrPredicate } from '../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr } from '../../../domain/cluster/observation.ts';
import type { ActivityResult, NodeRef } from '../../../domain/run/activities.ts';
import { certificateFault } from '../../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { poll, sleep } from '../../../lib/wait.ts';
import { failure, isFailure } from '../../common/failure.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { isConflict } from '../../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import type { Condition, CsrObject } from '../../connections/objects/objects.ts';
import { readCsr } from '../../connections/objects/reads.ts';
import { putApproval } from '../../connections/objects/writes.ts';
import { conditionOf, parseCsr } from '../control-plane/parse/objects.ts';
import { kubeletIfReadable, listParsedClientCsrs } from './read-csrs.ts';

/** The approved criteria for a CSR that does not exist yet. */
export interface ApproveCsrInput extends NodeRef, CsrPredicate {
  /** UIDs of the CSRs that existed before the restart. */
  before: string[];
}

const POLL_MS = 300;
const WAIT_FOR_CSR_MS = 30_000;
const WAIT_FOR_CERTIFICATE_MS = 20_000;
/**
 * The first match may not be the last. The previous kubelet process, or anyone with the token that every node holds,
 * may have created a CSR just before, and a kubelet waits only for the certificate of its newest CSR.
 */
const SETTLE_MS = 2000;
const MAX_TRIES = 5;
const APPROVAL_REASON = 'ApprovedByControlPlaneRecovery';

/**
 * Waits for the single CSR created since the restart that matches the approved plan, approves it, and waits for its
 * certificate. Does nothing if the node has a valid certificate. `by` is recorded in the approval message for auditing.
 */
export async function approveKubeletCsr(
  access: ClusterAccess,
  input: ApproveCsrInput,
  { by, settleMs = SETTLE_MS }: { by: string; settleMs?: number },
): Promise<ActivityResult & { name: string; uid: string }> {
  const { signal } = access;
  const search = new AbortController();
  return await withApi(access, async (api) => {
    // Check the node during the settle time, because a delayed certificate slows the kubelet's recovery considerably.
    // Nothing is approved until both results are in.
    const found = findCsr(api, input, AbortSignal.any([signal, search.signal]), settleMs);
    found.catch(() => {});
    if (await hasOwnCertificate(access, input)) {
      search.abort();
      const sentence = `${input.node} already has a valid client certificate: no CSR to approve`;
      return { changed: false, sentence, name: '', uid: '' };
    }
    const { name, uid } = await found;
    const isApproved = (csr: CsrObject) => matchCsr([parseCsr(csr)], input).match === 'one';
    const changed = await approveCsr(api, { name, uid }, isApproved, by);
    await waitUntilIssued(api, { name, uid }, signal);
    const sentence = changed
      ? `approved CSR ${name} for ${input.commonName}; its certificate is issued`
      : `CSR ${name} for ${input.commonName} was already approved; its certificate is issued`;
    return { changed, sentence, name, uid };
  });
}

/**
 * The CSR may have been approved manually while the step was blocked. The kubelet then creates no new CSR, so waiting
 * for one would never finish. If the node cannot be checked, continue: the CSR is in the API.
 */
async function hasOwnCertificate(access: ClusterAccess, { node }: ApproveCsrInput): Promise<boolean> {
  const kubelet = await kubeletIfReadable(access, node);
  if (!kubelet) return false;
  return certificateFault(kubelet.clientCertificate, node, kubelet.nodeTime) === undefined;
}

/** Returns the only matching CSR. If it is pending, it must still be the only match after `settleMs`. */
async function findCsr(
  api: Kubernetes,
  input: ApproveCsrInput,
  signal: AbortSignal,
  settleMs: number,
): Promise<ClientCsr> {
  const deadline = Date.now() + WAIT_FOR_CSR_MS;
  let previousUid: string | undefined;
  for (;;) {
    const found = matchCsr(await listParsedClientCsrs(api), input);
    if (found.match === 'several') throw severalMatch(found.csrs);
    if (found.match === 'one') {
      if (found.csr.uid === previousUid || found.csr.state === 'Approved') return found.csr;
      previousUid = found.csr.uid;
      await sleep(settleMs, signal);
      continue;
    }
    const [closed] = found.closed;
    if (closed) throw failure('CsrDenied', `CSR ${closed.name} for ${input.commonName} is ${closed.state}`);
    if (Date.now() >= deadline) {
      throw failure('CsrNotYetThere', `no new CSR for ${input.commonName} since the restart`);
    }
    reportWaiting([`for a CSR from ${input.commonName}`]);
    await sleep(POLL_MS, signal);
  }
}

function severalMatch(csrs: ClientCsr[]): Error {
  const names = csrs.map(({ name, uid }) => `${name} (${uid})`).join(', ');
  return failure('TwoMatchingCsrs', `${csrs.length} new CSRs match, so none was approved: ${names}`);
}

/** A name can be reused by another CSR; a UID cannot. */
type CsrRef = Pick<ClientCsr, 'name' | 'uid'>;

/**
 * Returns false if the CSR was already approved. `isApproved` checks that the exact object to be sent back still
 * matches the approved plan.
 */
export async function approveCsr(
  api: Kubernetes,
  ref: CsrRef,
  isApproved: (csr: CsrObject) => boolean,
  by: string,
): Promise<boolean> {
  const { name } = ref;
  const approval: Condition = {
    type: 'Approved',
    status: 'True',
    reason: APPROVAL_REASON,
    message: `approved on behalf of a person by ${by}`,
  };
  for (let tries = 1; ; tries++) {
    const csr = await readCsrByRef(api, ref);
    if (!isApproved(csr))
      throw failure('PreconditionFailed', `CSR ${name} no longer matches the approved plan`);
    if (conditionOf(csr.status?.conditions, 'Approved')) return false;
    try {
      await putApproval(api, csr, approval);
      return true;
    } catch (error) {
      if (isConflict(error) && tries < MAX_TRIES) continue;
      // The response was lost, but the approval may have been applied.
      if (isFailure(error, 'ApiUnreachable') && (await isApprovedByUs(api, ref, approval))) return true;
      throw isConflict(error)
        ? failure('ApiUnreachable', `CSR ${name} keeps changing: too many conflicts`)
        : error;
    }
  }
}

async function readCsrByRef(api: Kubernetes, { name, uid }: CsrRef): Promise<CsrObject> {
  const csr = await readCsr(api, name);
  if (!csr) throw failure('CsrNotYetThere', `CSR ${name} no longer exists`);
  if (csr.metadata?.uid === uid) return csr;
  throw failure('PreconditionFailed', `CSR ${name} was replaced by another with the same name`);
}

async function isApprovedByUs(api: Kubernetes, { name, uid }: CsrRef, approval: Condition): Promise<boolean> {
  const csr = await readCsr(api, name).catch(() => undefined);
  if (csr?.metadata?.uid !== uid) return false;
  const found = conditionOf(csr?.status?.conditions, 'Approved');
  return found !== undefined && found.reason === approval.reason && found.message === approval.message;
}

/** Throws `CsrNotIssued` if the CSR is not signed in time, and `CsrDenied` if it was denied or failed. */
export async function waitUntilIssued(
  api: Kubernetes,
  { name, uid }: CsrRef,
  signal: AbortSignal,
): Promise<void> {
  const isIssued = async () => {
    const csr = await readCsr(api, name);
    if (csr?.metadata?.uid !== uid)
      throw failure('PreconditionFailed', `CSR ${name} was deleted or replaced`);
    const { state, issued } = parseCsr(csr);
    if (!issued && (state === 'Denied' || state === 'Failed'))
      throw failure('CsrDenied', `CSR ${name} was approved, but is now ${state}`);
    return issued;
  };
  const onWait = () => reportWaiting([`for the controller manager to sign CSR ${name}`]);
  if (await poll(isIssued, { onWait, timeoutMs: WAIT_FOR_CERTIFICATE_MS, everyMs: POLL_MS, signal })) return;
  throw notIssued(name);
}

export function notIssued(name: string): Error {
  const message = `CSR ${name} is approved but not signed: check that the controller manager is running`;
  return failure('CsrNotIssued', message);
}
