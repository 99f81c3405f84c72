import { startByApi } from '../../domain/cluster/kubelet/clocks.ts';
import { isOwnSubject } from '../../domain/cluster/kubelet/identity.ts';
import { readCertificate } from '../cluster/parse-certificates.ts';
import type { NodeLane } from '../connections/node/lane.ts';
import { need, time, type Values } from '../connections/node/script-values.ts';
import { failure, messageOf } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { parseUnit } from '../kubelet/parse/kubelet.ts';

/** The current state of a kubelet's certificates. */
export interface KubeletLook {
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

export interface NodeQuestion {
  node: string;
  runId: string;
  /** Wait for a certificate whose serial number differs from `known`. If absent, do not wait. */
  until?: { kind: 'client' | 'serving'; known: string; seconds: number };
}

/** Enough to connect and start the script. */
const SCRIPT_MS = 20_000;

/** `apiNow`: the API server's clock, in ms. Throws transport errors, and `OutcomeUnknown` for unparsable output. */
export async function askNode(
  { lane, signal, apiNow }: { lane: NodeLane; signal: AbortSignal; apiNow: () => number },
  { node, runId, until = { kind: 'client', known: 'none', seconds: 0 } }: NodeQuestion,
): Promise<KubeletLook> {
  const { kind, known, seconds } = until;
  if (seconds > 0) reportWaiting([`the kubelet on ${node} has no new ${kind} certificate yet`]);
  const asked = apiNow();
  const values = await lane.run({
    node,
    runId,
    script: 'await-certificate.sh',
    args: [node, kind, known, String(seconds)],
    timeoutMs: SCRIPT_MS + seconds * 1000,
    signal,
  });
  try {
    return parseLook(values, node, asked);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: await-certificate: ${messageOf(error)}`);
  }
}

function parseLook(values: Values, node: string, asked: number): KubeletLook {
  const nodeTime = time(need(values, 'nodeTime'), 'nodeTime');
  const unit = parseUnit(need(values, 'unit'));
  const certificate = readCertificate(need(values, 'clientPem'));
  const now = Date.parse(nodeTime);
  const hasClient =
    certificate !== undefined &&
    isOwnSubject(certificate, node) &&
    Date.parse(certificate.notBefore) <= now &&
    now < Date.parse(certificate.notAfter);
  return {
    since: unit.activeState === 'active' ? startByApi({ unit, nodeTime }, asked) : NaN,
    invocationId: unit.invocationId,
    hasClient,
    ...(hasClient || values['bootstrap'] === 'yes'
      ? {}
      : { cannotAsk: values['bootstrap.detail'] ?? 'not checked' }),
    clientSerial: need(values, 'clientSerial'),
    serves: need(values, 'serves') === 'yes',
    servingSerial: need(values, 'servingSerial'),
  };
}
