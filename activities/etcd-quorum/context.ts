import type { EtcdNodeState } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import type { QuorumParameters } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Values } from '../connections/node/script-values.ts';
import type { NodeScriptName } from '../node-scripts/scripts.ts';
import { inspectMaster } from './inspect.ts';

/** Shared by all activities of a quorum restore. */
export interface RestoreContext extends ClusterAccess {
  pins: QuorumParameters;
}

export function runOn(
  { transport, signal, pins: { runId } }: RestoreContext,
  node: string,
  [script, ...args]: [NodeScriptName, ...(string | number)[]],
  minutes = 4,
): Promise<Values> {
  return transport.run({
    node,
    script,
    runId,
    args: [node, ...args.map(String)],
    timeoutMs: minutes * 60_000,
    signal,
  });
}

export function inspectMember(context: RestoreContext, node: string): Promise<EtcdNodeState> {
  return inspectMaster(context, node, { scope: 'member', runId: context.pins.runId });
}

/** The masters that were reachable when the plan was created. */
export function reachableMasters({ hosts, silent }: QuorumParameters): string[] {
  return Object.keys(hosts).filter((node) => !silent.includes(node));
}
