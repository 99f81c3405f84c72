import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { Values } from '../../connections/node/script-values.ts';

export type NodeAccess = Pick<ClusterAccess, 'transport' | 'signal'>;

export type Command = [script: NodeScriptName, ...args: (string | number)[]];

/** Runs an etcd script, which always takes the node's name as its first argument. Observations have no run ID. */
export function runScript(
  { transport, signal }: NodeAccess,
  node: string,
  [script, ...args]: Command,
  timeoutMs: number,
  runId = 'observe',
): Promise<Values> {
  return transport.run({ node, script, runId, args: [node, ...args.map(String)], timeoutMs, signal });
}
