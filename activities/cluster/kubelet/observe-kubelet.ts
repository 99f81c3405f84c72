import type { NodeInstallation } from '../../../domain/platform/installation.ts';
import { failure, messageOf } from '../../common/failure.ts';
import type { Values } from '../../connections/node/script-values.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { parseInstallation } from './parse/installation.ts';
import {
  type NodeHealth,
  type NodeObservation,
  parseNodeHealth,
  parseNodeObservation,
} from './parse/kubelet.ts';

/** Covers several kubelet starts: a kubelet exits after five minutes if its credential is rejected. */
const JOURNAL_MINUTES = 15;

interface ObserveOptions {
  signal?: AbortSignal;
  runId?: string;
  timeoutMs?: number;
  /**
   * Accept a machine whose node name has changed. Use this only together with the host observation, which reports the
   * new name.
   */
  acceptsRenamed?: boolean;
  /** The kubelet is known to have been hung, so one timeout is enough to report that again. */
  wasHung?: boolean;
}

/**
 * Observes a master's local state. With `runId`, that run's backup does not count as a leftover. Throws the transport's
 * errors, and `OutcomeUnknown` if the output cannot be parsed.
 */
export function observeNode(
  transport: NodeTransport,
  node: string,
  options: ObserveOptions,
): Promise<NodeObservation> {
  const { runId = '', acceptsRenamed, wasHung } = options;
  const args = [
    String(JOURNAL_MINUTES),
    runId,
    acceptsRenamed ? 'or-renamed' : '',
    wasHung ? 'was-hung' : '',
  ];
  return runObservation(transport, node, args, options, parseNodeObservation);
}

/** Checks only the health of etcd and the API server on this master. Throws like `observeNode`. */
export function observeNodeHealth(
  transport: NodeTransport,
  node: string,
  options: ObserveOptions,
): Promise<NodeHealth> {
  return runObservation(transport, node, ['health'], options, parseNodeHealth);
}

/** Reads only how this master was installed. Throws like `observeNode`. */
export function observeNodeInstallation(
  transport: NodeTransport,
  node: string,
  options: ObserveOptions,
): Promise<NodeInstallation> {
  return runObservation(transport, node, ['installation'], options, parseInstallation);
}

async function runObservation<T>(
  transport: NodeTransport,
  node: string,
  args: string[],
  { signal, runId, timeoutMs = 25_000 }: ObserveOptions,
  parse: (values: Values) => T,
): Promise<T> {
  const values = await transport.run({
    node,
    script: 'observe-kubelet.sh',
    runId: runId ?? 'observe',
    args: [node, ...args],
    timeoutMs,
    ...(signal ? { signal } : {}),
  });
  try {
    return parse(values);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: observe-kubelet: ${messageOf(error)}`);
  }
}
