import { judgeFor, type KnownNode } from '../../domain/node-certificates/predicate.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { parseNode } from '../cluster/parse-objects.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { listWholeNodes, readNode } from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import { verbatim } from '../redact.ts';
import { withWorkers, workerAddress, type WorkerAddresses } from '../worker-access.ts';

export async function readKnownNodes(api: Kubernetes, cluster: ClusterConnection): Promise<KnownNode[]> {
  return knownNodesIn(await listWholeNodes(api), cluster);
}

/** A master whose Node was re-registered has no role label, so the inventory is checked too. */
function knownNodesIn(objects: NodeObject[], { masters }: ClusterConnection): KnownNode[] {
  const nodes = objects.map(parseKnownNode);
  for (const node of nodes) node.isMaster ||= Object.hasOwn(masters, node.name);
  return nodes;
}

function parseKnownNode(object: NodeObject): KnownNode {
  const { isMaster, ready } = parseNode(object);
  return {
    name: verbatim(object.metadata?.name ?? '', 253),
    isMaster,
    ready,
    addresses: (object.status?.addresses ?? []).map(({ type = '', address = '' }) => ({
      type: verbatim(type, 40),
      address: verbatim(address, 253),
    })),
  };
}

/** Returns a CSR validator that uses the current Node object for `name`, and `listed` for all other nodes. */
export async function judgeNow(
  api: Kubernetes,
  name: string,
  listed: readonly KnownNode[],
): Promise<ReturnType<typeof judgeFor>> {
  const node = parseKnownNode(await readNode(api, name));
  return judgeFor([...listed.filter((other) => other.name !== name), node]);
}

/** Returns cluster access that covers these nodes, including worker nodes, and why any of them are unreachable. */
export async function reachNodes(
  access: ClusterAccess,
  reach: Reach,
  api: Kubernetes,
  nodes: readonly string[],
  scripts?: Record<string, string>,
): Promise<{ reach: Reach; listed: KnownNode[]; unreachable: Map<string, unknown> }> {
  const objects = await listWholeNodes(api);
  const unreachable = new Map<string, unknown>();
  const workers: WorkerAddresses = {};
  for (const name of nodes.filter((node) => !Object.hasOwn(reach.cluster.masters, node))) {
    const object = objects.find(({ metadata }) => metadata?.name === name);
    try {
      if (!object) throw failure('UnknownNode', `the cluster has no Node ${name}`);
      workers[name] = { address: workerAddress(reach.cluster, object) };
    } catch (error) {
      unreachable.set(name, error);
    }
  }
  return {
    reach: withWorkers(access, reach, workers, scripts),
    listed: knownNodesIn(objects, reach.cluster),
    unreachable,
  };
}
