import type { KnownNode } from '../../domain/runbooks/node-certificates/predicate.ts';
import type { ClusterRegistry } from '../cluster-registry.ts';
import { parseNode } from '../cluster/parse-objects.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { listFullNodes } from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import { verbatim } from '../redact.ts';
import { withWorkers, workerAddress, type WorkerAddresses } from '../worker-access.ts';

/** A master whose Node was re-registered has no role label, so the inventory is checked too. */
export function knownNodesIn(objects: NodeObject[], { masters }: ClusterConnection): KnownNode[] {
  const nodes = objects.map(parseKnownNode);
  for (const node of nodes) node.isMaster ||= Object.hasOwn(masters, node.name);
  return nodes;
}

export function parseKnownNode(object: NodeObject): KnownNode {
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

/** Returns cluster access that covers these nodes, including worker nodes, and why any of them are unreachable. */
export async function accessNodes(
  registry: ClusterRegistry,
  access: ClusterAccess,
  api: Kubernetes,
  nodes: readonly string[],
  scripts?: Record<string, string>,
): Promise<{ access: ClusterAccess; listed: KnownNode[]; unreachable: Map<string, unknown> }> {
  const objects = await listFullNodes(api);
  const unreachable = new Map<string, unknown>();
  const workers: WorkerAddresses = {};
  for (const name of nodes.filter((node) => !Object.hasOwn(access.cluster.masters, node))) {
    const object = objects.find(({ metadata }) => metadata?.name === name);
    try {
      if (!object) throw failure('UnknownNode', `the cluster has no Node ${name}`);
      workers[name] = { address: workerAddress(access.cluster, object) };
    } catch (error) {
      unreachable.set(name, error);
    }
  }
  return {
    access: withWorkers(registry, access, workers, scripts),
    listed: knownNodesIn(objects, access.cluster),
    unreachable,
  };
}
