import { isOwnSubject } from '../../domain/cluster/kubelet/identity.ts';
import { kubeletStartOnApiClock } from '../../domain/cluster/kubelet/kubelet-csrs.ts';
import { sleep } from '../../lib/wait.ts';
import { readCertificate } from '../cluster/control-plane/parse/certificates.ts';
import { parseUnit } from '../cluster/kubelet/parse/kubelet.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure, isFailure, messageOf } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { requireValue, time, type Values } from '../connections/node/script-values.ts';

/** The current state of a kubelet's certificates. */
export interface KubeletCertificateStatus {
  /** Earliest possible start time of the kubelet, in ms by the API server's clock. NaN if it is not running. */
  since: number;
  invocationId: string;
  /** The kubelet has a client certificate that authenticates it as its node. */
  hasClient: boolean;
  clientSerial: string;
  /** Why a kubelet without a client certificate cannot request one. Checked only by a query without `until`. */
  cannotAsk?: string;
  /** The kubelet serves TLS, which `oc logs` and `oc exec` require. */
  serves: boolean;
  servingSerial: string;
}

/** A certificate to wait for, whose serial number differs from `known`. */
interface Until {
  kind: 'client' | 'serving';
  known: string;
  seconds: number;
}

/** Enough to connect and start the script. */
const SCRIPT_MS = 20_000;

const FIRST_PAUSE_MS = 1000;
const MAX_TRIES = 6;

export function apiNow(api: Kubernetes): number {
  return Date.now() + api.clockOffsetMs();
}

/** Throws transport errors, and `OutcomeUnknown` for unparsable output. */
export async function queryKubelet(
  { access, api, runId }: { access: ClusterAccess; api: Kubernetes; runId: string },
  node: string,
  until: Until = { kind: 'client', known: 'none', seconds: 0 },
): Promise<KubeletCertificateStatus> {
  const { kind, known, seconds } = until;
  if (seconds > 0) reportWaiting([`for the kubelet on ${node} to load its new ${kind} certificate`]);
  const requestedAt = apiNow(api);
  const args = [kind, known, String(seconds)];
  const timeoutMs = SCRIPT_MS + seconds * 1000;
  const { values } = await runScript(access, { node, runId }, 'await-certificate.sh', args, { timeoutMs });
  try {
    return parseStatus(values, node, requestedAt);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: await-certificate: ${messageOf(error)}`);
  }
}

function parseStatus(values: Values, node: string, requestedAt: number): KubeletCertificateStatus {
  const nodeTime = time(requireValue(values, 'nodeTime'), 'nodeTime');
  const unit = parseUnit(requireValue(values, 'unit'));
  const certificate = readCertificate(requireValue(values, 'clientPem'));
  const now = Date.parse(nodeTime);
  const hasClient =
    certificate !== undefined &&
    isOwnSubject(certificate, node) &&
    Date.parse(certificate.notBefore) <= now &&
    now < Date.parse(certificate.notAfter);
  return {
    since: unit.activeState === 'active' ? kubeletStartOnApiClock({ unit, nodeTime }, requestedAt) : NaN,
    invocationId: unit.invocationId,
    hasClient,
    ...(hasClient || values['bootstrap'] === 'yes'
      ? {}
      : { cannotAsk: values['bootstrap.detail'] ?? 'not checked' }),
    clientSerial: requireValue(values, 'clientSerial'),
    serves: requireValue(values, 'serves') === 'yes',
    servingSerial: requireValue(values, 'servingSerial'),
  };
}

/**
 * Retries a call to a busy API server with exponential backoff, starting at the delay it requests with a 429. Use only
 * for idempotent calls. Throws `ApiUnreachable` after the last try. `until`: the deadline for waiting, in ms.
 */
export async function retryWithBackoff<T>(
  signal: AbortSignal,
  call: () => Promise<T>,
  until = Infinity,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await call();
    } catch (error) {
      const pauseMs = FIRST_PAUSE_MS * 2 ** (tries - 1);
      const isLastTry = tries === MAX_TRIES || Date.now() + pauseMs > until;
      if (isLastTry || !isFailure(error, 'ApiUnreachable')) throw error;
      await sleep(pauseMs, signal);
    }
  }
}
