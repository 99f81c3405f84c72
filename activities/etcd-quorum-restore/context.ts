import type { EtcdNodeState } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import type { QuorumParameters } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { type Command, runScript } from '../cluster/etcd/run-script.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Values } from '../connections/node/script-values.ts';
import { inspectMaster } from './inspect.ts';

/** Shared by all activities of a quorum restore. */
export interface RestoreContext extends ClusterAccess {
  pins: QuorumParameters;
}

export function runOn(context: RestoreContext, node: string, command: Command, minutes = 4): Promise<Values> {
  return runScript(context, node, command, minutes * 60_000, context.pins.runId);
}

export function inspectMember(context: RestoreContext, node: string): Promise<EtcdNodeState> {
  return inspectMaster(context, node, { scope: 'member', runId: context.pins.runId });
}

/** The masters that were reachable when the plan was created. */
export function reachableMasters({ hosts, silent }: QuorumParameters): string[] {
  return Object.keys(hosts).filter((node) => !silent.includes(node));
}

/** The result of one round of adding masters. */
export interface Admission {
  /** Masters that are not voters yet. */
  waiting: string[];
  /** The master handled in this round. `not-added`: the operator has not added its learner. */
  turn?: { node: string; state: 'joined' | 'no-manifest' | 'not-added' | 'learner' };
  /** The operator has not renewed its leader lease since the restore. */
  operatorInactive?: true;
}
