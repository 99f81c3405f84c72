import { parseNode } from '../cluster/control-plane/parse/objects.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { isNotFound } from '../connections/api/kubernetes-errors.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { approvedOnly, type NodeTransport } from '../connections/node/transport.ts';
import { internalAddress } from '../connections/objects/node-address.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { readNode } from '../connections/objects/reads.ts';
import { type ClusterRegistry, withCluster } from './cluster-registry.ts';
import { classificationOfError, classify, failure, isHostKeyRejected } from './failure.ts';

/** Worker node addresses by name. They come from Node objects, because the inventory lists only masters. */
export type WorkerAddresses = Record<string, { address: string }>;

/**
 * Like `withCluster`, but the node may be a worker node. Throws `UnknownNode` for a node that is not in the cluster,
 * and for a master that is not in the inventory.
 */
export function withNode<T>(
  registry: ClusterRegistry,
  { node, ...target }: { cluster: string; node: string; scripts?: Record<string, string> | undefined },
  work: (access: ClusterAccess) => Promise<T>,
): Promise<T> {
  return withCluster(registry, target, async (access) => {
    if (Object.hasOwn(access.cluster.masters, node)) return work(access);
    const object = await withApi(access, (api) =>
      readNode(api, node).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
        throw failure('UnknownNode', `the cluster ${target.cluster} has no Node ${node}`);
      }),
    );
    const workers = { [node]: { address: workerAddress(access.cluster, object) } };
    return work(withWorkers(registry, access, workers, target.scripts));
  });
}

/** Throws `UnknownNode` for a master, and `NodeUnreachable` if the Node has no address. */
export function workerAddress(cluster: ClusterConnection, node: NodeObject): string {
  const name = node.metadata?.name ?? '';
  const { isMaster, isArbiter } = parseNode(node);
  if (isMaster || isArbiter) {
    const role = isMaster ? 'a master' : 'an arbiter';
    throw failure(
      'UnknownNode',
      `${name} is ${role} but is not in the inventory of ${cluster.name}: add it to the inventory`,
    );
  }
  const address = internalAddress(node);
  if (address !== undefined) return address;
  throw failure('NodeUnreachable', `the Node ${name} has no valid InternalIP`);
}

/** Extends the transport to these worker nodes. API routing is unchanged, because they run no API server. */
export function withWorkers(
  { transportOf }: Pick<ClusterRegistry, 'transportOf'>,
  access: ClusterAccess,
  workers: WorkerAddresses,
  scripts?: Record<string, string>,
): ClusterAccess {
  const { cluster, transport } = access;
  const [master] = Object.keys(cluster.masters);
  const settings = master === undefined ? {} : { settingsOf: cluster.masters[master]?.sshHost ?? master };
  const toWorkers = approvedOnly(
    transportOf({ ...cluster, masters: workers, ssh: { ...cluster.ssh, ...settings } }),
    scripts,
  );
  const transportFor = (node: string): NodeTransport => {
    if (!Object.hasOwn(workers, node)) return transport;
    if (cluster.nodeAccess !== 'pod') return toWorkers;
    const message = `${node} is a worker node: with \`nodeAccess: pod\` only masters can be reached`;
    throw failure('NodeUnreachable', message);
  };
  const explainHostKeyError = (node: string) => (error: Error) => {
    const address = workers[node]?.address;
    // A rescue uses the person's own known_hosts, and has its own advice.
    if (address === undefined || cluster.session || !isHostKeyRejected(error)) throw error;
    throw classify(
      failure('NodeUnreachable', unknownHostKeyMessage(node, address)),
      classificationOfError(error),
    );
  };
  return {
    ...access,
    transport: {
      ...transport,
      run: async (call) => transportFor(call.node).run(call).catch(explainHostKeyError(call.node)),
      stream: async (call) => transportFor(call.node).stream(call).catch(explainHostKeyError(call.node)),
    },
  };
}

function unknownHostKeyMessage(node: string, address: string): string {
  return (
    `${node}: the host key at ${address} is unknown or has changed. ` +
    `Fetch it with \`ssh-keyscan -t ed25519 ${address}\`, compare it with /etc/ssh/ssh_host_ed25519_key.pub ` +
    `on the node's console, and add it to known_hosts with ${node} in place of the address`
  );
}
