import type { NodeLane } from '../connections/node/lane.ts';
import type { Values } from '../connections/node/script-values.ts';
import { failure, messageOf } from '../failure.ts';
import { type NodeHealth, type NodeLook, parseNodeHealth, parseNodeLook } from './parse/kubelet.ts';

/** Covers several kubelet starts: a kubelet exits after five minutes if its credential is rejected. */
const JOURNAL_MINUTES = 15;

interface LookOptions {
  signal?: AbortSignal;
  runId?: string;
  timeoutMs?: number;
}

/**
 * Observes a master's local state. With `runId`, that run's backup does not count as a leftover. Throws the transport's
 * errors, and `OutcomeUnknown` if the output cannot be parsed.
 */
export function lookAtNode(lane: NodeLane, node: string, options: LookOptions): Promise<NodeLook> {
  const { runId } = options;
  const args = [String(JOURNAL_MINUTES), ...(runId === undefined ? [] : [runId])];
  return look(lane, node, args, options, parseNodeLook);
}

/** Checks only the health of etcd and the API server on this master. Throws like `observeNode`. */
export function lookAtHealth(lane: NodeLane, node: string, options: LookOptions): Promise<NodeHealth> {
  return look(lane, node, ['health'], options, parseNodeHealth);
}

async function look<T>(
  lane: NodeLane,
  node: string,
  args: string[],
  { signal, runId, timeoutMs = 25_000 }: LookOptions,
  parse: (values: Values) => T,
): Promise<T> {
  const values = await lane.run({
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
