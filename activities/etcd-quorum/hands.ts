import type { QuorumPins } from '../../domain/etcd-quorum-restore/plan/pins.ts';
import type { Remains } from '../../domain/etcd-quorum-restore/survey.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import type { Values } from '../connections/node/script-values.ts';
import type { NodeScriptName } from '../node-scripts/scripts.ts';
import { surveyMaster } from './survey.ts';

/** Shared by all activities of a quorum restore. */
export interface Hands extends Reach {
  pins: QuorumPins;
}

export function runOn(
  { lane, signal, pins: { runId } }: Hands,
  node: string,
  [script, ...args]: [NodeScriptName, ...(string | number)[]],
  minutes = 4,
): Promise<Values> {
  return lane.run({
    node,
    script,
    runId,
    args: [node, ...args.map(String)],
    timeoutMs: minutes * 60_000,
    signal,
  });
}

export function memberOn(hands: Hands, node: string): Promise<Remains> {
  return surveyMaster(hands, node, { scope: 'member', runId: hands.pins.runId });
}

/** The masters that were reachable when the plan was created. */
export function answering({ hosts, silent }: QuorumPins): string[] {
  return Object.keys(hosts).filter((node) => !silent.includes(node));
}
