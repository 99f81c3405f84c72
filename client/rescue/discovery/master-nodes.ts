import { clientFor } from '../../../activities/connections/api/kubernetes.ts';
import type { MasterApi } from '../../../activities/connections/api/route.ts';
import { internalAddress } from '../../../activities/connections/objects/node-address.ts';
import type { NodeObject } from '../../../activities/connections/objects/objects.ts';
import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import { raisedGently } from '../../../lib/time-limits.ts';
import { hostOf, targetThrough } from './credential.ts';
import { bestCredential, type Machine, type NodeAddress } from './machine.ts';

const CALL_TIMEOUT_MS = 2000;
/** Long enough to give up on a silent endpoint and to ask a master. The rescue cannot begin before this ends. */
const TOTAL_TIMEOUT_MS = 5000;
const roles = ['control-plane', 'master', 'arbiter'];

/**
 * Returns an empty list if the API is down, which is common in a rescue. Reads from the API server's cache,
 * which responds even without etcd.
 *
 * If the endpoint fails, the masters' own API servers are asked. The endpoint may still lead to a master that was
 * reset, and the Node is then the only remaining record of that master.
 */
export async function listMasterNodes(machines: Machine[], signal: AbortSignal): Promise<NodeObject[]> {
  const best = bestCredential(machines);
  if (!best) return [];
  const target = targetThrough(best.login, best.credential);
  // The three calls are faster on one connection than with an ssh process each.
  target.agent.maxSockets = 1;
  const endpoint = hostOf(best.credential.server);
  using api = clientFor(target, {
    signal: AbortSignal.any([signal, AbortSignal.timeout(raisedGently(TOTAL_TIMEOUT_MS))]),
    timeoutMs: CALL_TIMEOUT_MS,
    // A single master is often the endpoint itself, and waiting for it twice would delay its rescue.
    masters: machines.filter(({ addresses }) => !addresses.includes(endpoint)).map(apiServerOf),
  });
  const list = async (role: string) => {
    const query = { labelSelector: `node-role.kubernetes.io/${role}`, resourceVersion: '0' };
    return (await api.get<{ items: NodeObject[] }>('/api/v1/nodes', query)).items;
  };
  return (await Promise.all(roles.map(list)).catch(() => [])).flat();
}

function apiServerOf(machine: Machine): MasterApi {
  return {
    name: machine.name,
    serverNames: platformOf(machine).layout.localServerNames,
    dial: () => machine.login.dial('127.0.0.1', machine.apiPort),
  };
}

export function addressOfNode(node: NodeObject): NodeAddress[] {
  const [name = '', address] = [node.metadata?.name, internalAddress(node)];
  return address !== undefined && isHostName(name) ? [{ name, address }] : [];
}
