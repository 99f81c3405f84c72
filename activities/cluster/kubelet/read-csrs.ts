import { mismatchesOf } from '../../../domain/cluster/kubelet/csr.ts';
import { kubeletStartOnApiClock } from '../../../domain/cluster/kubelet/kubelet-csrs.ts';
import { type CsrPredicate, nodeCommonName } from '../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr, KubeletEvidence } from '../../../domain/cluster/observation.ts';
import type { NodeRef } from '../../../domain/run/activities.ts';
import { certificateFault } from '../../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { poll } from '../../../lib/wait.ts';
import { failure } from '../../common/failure.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { listClientCsrs } from '../../connections/objects/reads.ts';
import { parseCsrs } from '../control-plane/parse/objects.ts';
import { observeNode } from './observe-kubelet.ts';

/** A kubelet that has run for this long without submitting a CSR is not expected to submit one. */
const STARTUP_MS = 10_000;
/** Covers the startup and the ten seconds that the kubelet's unit waits between two starts. */
const WAIT_FOR_START_MS = 25_000;
const POLL_MS = 500;
const NODE_TIMEOUT_MS = 15_000;

export async function listParsedClientCsrs(api: Kubernetes): Promise<ClientCsr[]> {
  return parseCsrs(await listClientCsrs(api));
}

/**
 * Returns the UIDs of the node's existing client CSRs, to distinguish them from the one after the restart.
 *
 * systemd may start a crash-looping kubelet with the new credential before the run restarts it. The CSRs of the two
 * processes could not be told apart, so this waits for the first one. `waited` reports that it did.
 */
export async function recordCsrs(
  access: ClusterAccess,
  { node }: NodeRef,
): Promise<{ uids: string[]; at: string; waited?: boolean }> {
  return await withApi(access, async (api) => {
    let first: KubeletEvidence | undefined;
    let waited = false;
    const observe = async () => {
      const requestedAt = Date.now();
      const kubelet = await kubeletIfReadable(access, node);
      first ??= kubelet;
      const requests = await listParsedClientCsrs(api);
      const own = requests.filter(({ commonName }) => commonName === nodeCommonName(node));
      // It is safe to continue without the node: if the list misses a CSR, two match later, and neither is approved.
      if (!kubelet || !canRequestCertificate(kubelet, node)) return { own, isComplete: true };
      // A process that started during this wait had the new credential. If it exited, so will the next one.
      if (kubelet.unit.subState === 'auto-restart')
        return { own, isComplete: kubelet.unit.startedAt !== first?.unit.startedAt };
      const since = kubeletStartOnApiClock(kubelet, requestedAt + api.clockOffsetMs());
      const hasSubmitted = own.some(({ createdAt }) => Date.parse(createdAt) >= since);
      return { own, isComplete: hasSubmitted || !isStarting(kubelet) };
    };
    const { own } = await poll(observe, {
      until: ({ isComplete }) => isComplete,
      onWait() {
        waited = true;
        reportWaiting([`for the kubelet on ${node} to finish starting`]);
      },
      everyMs: POLL_MS,
      timeoutMs: WAIT_FOR_START_MS,
      signal: access.signal,
    });
    return { uids: own.map(({ uid }) => uid), at: new Date().toISOString(), waited };
  });
}

/** Returns undefined if the node cannot be observed. */
export async function kubeletIfReadable(
  { transport, signal }: ClusterAccess,
  node: string,
): Promise<KubeletEvidence | undefined> {
  try {
    return (await observeNode(transport, node, { signal, timeoutMs: NODE_TIMEOUT_MS })).kubelet;
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

/** A kubelet with a damaged certificate file exits, and one with a valid certificate uses it. */
function canRequestCertificate({ clientCertificate, nodeTime }: KubeletEvidence, node: string): boolean {
  return (
    clientCertificate.state !== 'corrupt' && certificateFault(clientCertificate, node, nodeTime) !== undefined
  );
}

function isStarting({ unit, nodeTime }: KubeletEvidence): boolean {
  // systemd reports no start time while it runs the unit's ExecStartPre commands.
  if (unit.startedAt === undefined) return unit.activeState === 'activating';
  const isRunning = unit.activeState === 'active' || unit.activeState === 'activating';
  return isRunning && Date.parse(nodeTime) - Date.parse(unit.startedAt) < STARTUP_MS;
}

/**
 * The kubelet holds the key only for its newest CSR, so CSRs from before it started are useless. If there are two later
 * ones, the newest cannot be determined.
 */
export async function noteWaitingRequest(
  access: ClusterAccess,
  { node, csr }: NodeRef & { csr: CsrPredicate },
): Promise<{ before: string[]; startedAt: string }> {
  return await withApi(access, async (api) => {
    const requestedAt = Date.now();
    const [{ kubelet }, requests] = await Promise.all([
      observeNode(access.transport, node, { signal: access.signal }),
      listParsedClientCsrs(api),
    ]);
    const { startedAt } = kubelet.unit;
    if (startedAt === undefined) throw failure('PreconditionFailed', `the kubelet on ${node} is not running`);
    const own = requests.filter((request) => request.commonName === csr.commonName);
    const since = kubeletStartOnApiClock(kubelet, requestedAt + api.clockOffsetMs());
    const waiting = own.filter(
      (request) =>
        Date.parse(request.createdAt) >= since &&
        request.state !== 'Denied' &&
        mismatchesOf(request, csr).length === 0,
    );
    const [newest, ...more] = waiting;
    if (!newest) throw failure('CsrNotYetThere', `no CSR for ${node} since its kubelet started`);
    if (more.length > 0) {
      const names = waiting.map(({ name, uid }) => `${name} (${uid})`).join(', ');
      throw failure(
        'TwoMatchingCsrs',
        `${waiting.length} CSRs were created since the kubelet started: ${names}`,
      );
    }
    return { before: own.filter(({ uid }) => uid !== newest.uid).map(({ uid }) => uid), startedAt };
  });
}
