import { type Api, listOf } from '../cluster/api/client.ts';
import type { Address, Metadata, NodeObject } from '../cluster/api/objects.ts';
import { readDelays } from './delays.ts';
import type { Loop } from './loops.ts';

export const MACHINE_NAMESPACE = 'openshift-machine-api';
export const MACHINES = `/apis/machine.openshift.io/v1beta1/namespaces/${MACHINE_NAMESPACE}/machines`;

export interface MachineObject {
  metadata: Metadata & { ownerReferences?: { kind: string }[] };
  spec?: { lifecycleHooks?: { preDrain?: { name: string; owner: string }[] } };
  status?: { phase?: string; addresses?: Address[]; nodeRef?: { name: string } };
}

export async function listMachines(api: Api): Promise<MachineObject[]> {
  return listOf(api, MACHINES);
}

/**
 * Stands in for the provider's Machine controller: copies a node's addresses to its Machine after the delay in
 * delays.ts, or never. Until then, the etcd operator neither removes the old member nor adds the new member (reported
 * only in its verbose log), and a serving CSR for the new address is not approved.
 */
export function machineStatusFollower(): Loop {
  const differsSince = new Map<string, number>();
  return {
    name: 'machine-status',
    everyMs: 1000,
    async step({ lab, now, log }) {
      const [machines, nodes] = await Promise.all([
        listMachines(lab.api),
        listOf<NodeObject>(lab.api, '/api/v1/nodes'),
      ]);
      const delay = readDelays(lab.settings).machineFollowsAfterSeconds;
      for (const machine of machines) {
        const { name } = machine.metadata;
        const wanted = newAddresses(machine, nodes);
        if (wanted === undefined) {
          differsSince.delete(name);
          continue;
        }
        const since = differsSince.get(name) ?? now.getTime();
        differsSince.set(name, since);
        if (delay === 'never' || now.getTime() - since < delay * 1000) continue;
        const status = { addresses: wanted, lastUpdated: now.toISOString() };
        await lab.api.send('PATCH', `${MACHINES}/${name}/status`, { status });
        log(`${name} now has ${wanted.map(({ address }) => address).join(', ')}`);
      }
    },
  };
}

/** The node's addresses if they differ from the Machine's. Undefined if they match or the node has none. */
function newAddresses({ status }: MachineObject, nodes: readonly NodeObject[]): Address[] | undefined {
  const node = nodes.find(({ metadata }) => metadata.name === status?.nodeRef?.name);
  const actual = node?.status?.addresses ?? [];
  if (actual.length === 0 || textOf(actual) === textOf(status?.addresses ?? [])) return undefined;
  return machineAddresses(actual);
}

/** Adds the node's internal DNS name in the provider's network. */
export function machineAddresses(addresses: readonly Address[]): Address[] {
  const hostname = addresses.find(({ type }) => type === 'Hostname');
  const internal = hostname ? [{ type: 'InternalDNS', address: hostname.address }] : [];
  return [...addresses.filter(({ type }) => type !== 'InternalDNS'), ...internal];
}

function textOf(addresses: readonly Address[]): string {
  return addresses
    .filter(({ type }) => type !== 'InternalDNS')
    .map(({ type, address }) => `${type}=${address}`)
    .sort()
    .join(' ');
}
