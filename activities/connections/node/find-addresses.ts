import { isIP } from 'node:net';
import { createBudget } from '../api/budget.ts';
import { withApi } from '../api/cluster-api.ts';
import type { ClusterConnection } from '../cluster.ts';
import { listMachines } from '../objects/platform-reads.ts';
import { readNode } from '../objects/reads.ts';
import type { NodeTransport } from './transport.ts';

/** Finds other addresses for a master that does not respond at its inventory address. Throws only on abort. */
export type FindAddresses = (node: string, signal?: AbortSignal) => Promise<string[]>;

/** Each address costs a connection attempt. */
const MAX_ADDRESSES = 3;
/** Four calls are needed. The rest allow failover through one of three masters if the endpoint is also down. */
const limits = { apiCalls: 30, bytes: 8 * 1024 * 1024 };

/** Reads the addresses from the API: first the Node's, then its Machine's. */
export function findAddressesInCluster(
  cluster: ClusterConnection,
  transport: Pick<NodeTransport, 'dial'>,
): FindAddresses {
  return async (node, signal) => {
    try {
      const addresses = await withApi(
        { cluster, transport, signal },
        async (api) => {
          const { status } = await readNode(api, node);
          // Without a Machine, or permission to read it, only the Node's addresses are available.
          const machines = (await listMachines(api).catch(() => undefined)) ?? [];
          const own = machines.filter((machine) => machine.status?.nodeRef?.name === node);
          return [status, ...own.map((machine) => machine.status)].flatMap((one) => one?.addresses ?? []);
        },
        { budget: createBudget(limits) },
      );
      // The API accepts any text as an address, and ssh passes it to a shell if a ProxyCommand is configured.
      const internal = addresses.flatMap(({ type, address = '' }) =>
        type === 'InternalIP' && isIP(address) !== 0 ? [address] : [],
      );
      return [...new Set(internal)].slice(0, MAX_ADDRESSES);
    } catch {
      signal?.throwIfAborted();
      return [];
    }
  };
}
