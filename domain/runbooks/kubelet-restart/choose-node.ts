import { valueOf } from '../../cluster/reading.ts';
import type { RecoveryRequest } from '../../run/run.ts';
import type { Refuse } from '../../run/verdict.ts';
import { listOf } from '../../text.ts';
import { evidenceOf } from './facts.ts';
import type { InspectedNode, KubeletsInspection } from './observation.ts';
import { refuse } from './refusals.ts';
import { stallOf } from './stall.ts';

/**
 * Returns the named node, or all nodes with a stalled kubelet or runtime, masters first; the caller takes the first
 * recoverable one. A cordoned node must be named, since a user or an ongoing update took it out of service.
 */
export function chooseNodes(
  { nodes, notExamined }: KubeletsInspection,
  { cluster, node }: RecoveryRequest,
): InspectedNode[] | Refuse {
  if (node !== undefined) {
    const named = nodes.filter(({ name }) => name === node);
    return named.length === 1 ? named : refuse('UnknownNode', `${node} is not a node of ${cluster}`, []);
  }
  const stalled = nodes.filter((one) => isStalled(one)).toSorted(mastersFirst);
  const inService = stalled.filter(({ cordoned }) => !cordoned);
  if (inService.length > 0) return inService;
  if (stalled.length > 0) return cordonedRefusal(stalled);
  // The cluster must not be reported healthy while a node is not Ready and was not inspected.
  const notInspected = nodes.filter(
    ({ kubelet, ready, cordoned }) => !kubelet.known && ready !== 'True' && !cordoned,
  );
  if (notInspected.length > 0) return notInspected;
  if (notExamined === 0)
    return refuse('NodeHealthy', `no kubelet in ${cluster} is stopped or hung`, nodes.flatMap(evidenceOf));
  const because = `${notExamined} worker nodes that are not Ready were not inspected, because there are too many to check at once; select one with --node`;
  return refuse('EvidenceIncomplete', because, []);
}

function isStalled(node: InspectedNode): boolean {
  const seen = valueOf(node.kubelet);
  return seen !== undefined && stallOf(node, seen) !== undefined;
}

function mastersFirst(left: InspectedNode, right: InspectedNode): number {
  return Number(right.isMaster) - Number(left.isMaster);
}

function cordonedRefusal(stalled: InspectedNode[]): Refuse {
  const names = stalled.map(({ name }) => name);
  const because = `${listOf(names)} ${names.length === 1 ? 'is' : 'are'} cordoned, so the stalled kubelet may be intentional`;
  return refuse('NodeCordoned', because, stalled.flatMap(evidenceOf));
}
