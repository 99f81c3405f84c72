import type { ExaminedNode, KubeletExamined, KubeletsExamined } from '../../domain/kubelet-restart/look.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { parseNode } from '../cluster/parse-objects.ts';
import { readingOf } from '../cluster/readings.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import type { NodeLane } from '../connections/node/lane.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { listNodes, orUndefined, readNode } from '../connections/objects/reads.ts';
import type { CloserLookInput } from '../contract.ts';
import { failure, messageOf } from '../failure.ts';
import { withWorkers, workerAddress } from '../worker-access.ts';
import { parseExamined } from './parse-examined.ts';

/** An unresponsive kubelet is probed twice, ten seconds apart. */
const SCRIPT_TIMEOUT_MS = 45_000;
/** If more worker nodes than this are not Ready, the cause is not their kubelets. */
const MAX_WORKERS = 8;

/**
 * Inspects the given node, or else every master and the worker nodes that are not Ready. If the Nodes cannot be read,
 * readiness and cordon state are unknown, so every kubelet is reported as unknown. Throws only if the signal aborts.
 */
export async function examineKubelets(
  access: ClusterAccess,
  reach: Reach,
  { node }: CloserLookInput,
): Promise<KubeletsExamined> {
  const masters = Object.keys(reach.cluster.masters);
  const nodes = await readingOf(readNodes(reach, node), 'GET nodes');
  reach.signal.throwIfAborted();
  if (!nodes.known) {
    const unseen = (name: string): ExaminedNode => ({
      name,
      isMaster: masters.includes(name),
      cordoned: false,
      ready: 'Unknown',
      kubelet: nodes,
    });
    return { nodes: (node === undefined ? masters : [node]).map(unseen), notExamined: 0 };
  }
  const objects = new Map(nodes.value.map((object) => [object.metadata?.name ?? '', object]));
  const workers = [...objects.keys()]
    .filter((name) => !masters.includes(name) && parseNode(objects.get(name)!).ready !== 'True')
    .toSorted();
  const looked = node === undefined ? [...masters, ...workers.slice(0, MAX_WORKERS)] : [node];
  const seen = looked.map(async (name): Promise<ExaminedNode> => {
    const object = objects.get(name);
    const isMaster = masters.includes(name);
    return {
      name,
      isMaster,
      cordoned: object?.spec?.unschedulable === true,
      ready: object ? parseNode(object).ready : 'Unknown',
      kubelet: await readingOf(
        examine(isMaster ? reach.lane : laneTo(access, reach, name, object), name, reach.signal),
        `ssh ${name}: examine-kubelet.sh`,
      ),
    };
  });
  const examined = { nodes: await Promise.all(seen), notExamined: 0 };
  reach.signal.throwIfAborted();
  return node === undefined
    ? { ...examined, notExamined: Math.max(workers.length - MAX_WORKERS, 0) }
    : examined;
}

/** Returns an empty list if the given node does not exist. */
function readNodes(reach: Reach, node: string | undefined): Promise<NodeObject[]> {
  return withApi(reach, async (api) => {
    if (node === undefined) return listNodes(api);
    const one = await orUndefined(readNode(api, node));
    return one ? [one] : [];
  });
}

async function laneTo(
  access: ClusterAccess,
  reach: Reach,
  name: string,
  object: NodeObject | undefined,
): Promise<NodeLane> {
  if (!object) throw failure('UnknownNode', `could not read Node ${name} in ${reach.cluster.name}`);
  return withWorkers(access, reach, { [name]: { address: workerAddress(reach.cluster, object) } }).lane;
}

async function examine(
  lane: NodeLane | Promise<NodeLane>,
  node: string,
  signal: AbortSignal,
): Promise<KubeletExamined> {
  const values = await (
    await lane
  ).run({
    node,
    script: 'examine-kubelet.sh',
    runId: 'observe',
    args: [node],
    timeoutMs: SCRIPT_TIMEOUT_MS,
    signal,
  });
  try {
    return parseExamined(values, node);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: ${messageOf(error)}`);
  }
}
