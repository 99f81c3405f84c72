import type { NodeStatus, WorkerNode } from '../../../domain/cluster/observation.ts';
import { known, type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import * as reads from '../../connections/objects/reads.ts';
import { type ApiSession, read } from './api-session.ts';
import { parseNode, parseWorkers } from './parse/objects.ts';
import { mapReading } from './readings.ts';

export interface NodeReadings {
  workers: Promise<Reading<WorkerNode[]>>;
  statusOf(master: string): Promise<Reading<NodeStatus>>;
}

/**
 * Reads all Nodes. A cached observation takes masters and worker nodes from one list. Masters are read individually
 * if a change may follow, or if the role cannot list Nodes.
 */
export function readNodes(session: ApiSession, masters: string[]): NodeReadings {
  const listed = read(session, 'GET nodes', reads.listNodes);
  const leases = session.fromMemory
    ? read(session, 'GET leases in kube-node-lease', reads.listNodeLeases)
    : undefined;
  return {
    workers: listed.then((reading) => mapReading(reading, (nodes) => parseWorkers(nodes, masters))),
    async statusOf(name) {
      const renewals = leases && valueOf(await leases);
      const node = renewals && valueOf(await listed)?.find(({ metadata }) => metadata?.name === name);
      if (!node) return read(session, `GET nodes/${name}`, (api) => readNodeStatus(api, name));
      const lease = renewals.find(({ metadata }) => metadata?.name === name);
      return known(parseNode(node, lease), 'GET nodes, leases in kube-node-lease');
    },
  };
}

/** Throws if the Node does not exist. A missing Lease is not an error. */
export async function readNodeStatus(api: Kubernetes, name: string): Promise<NodeStatus> {
  const [node, lease] = await Promise.all([
    reads.readNode(api, name),
    reads.readLease(api, 'kube-node-lease', name),
  ]);
  return parseNode(node, lease);
}
