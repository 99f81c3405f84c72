import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { unknown } from '../../../domain/cluster/reading.ts';
import type {
  ProvisionObservation,
  Registered,
} from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { readingOf } from '../../cluster/control-plane/readings.ts';
import { parseNode } from '../../cluster/etcd/parse/master.ts';
import { type NodeAccess, runScript } from '../../cluster/etcd/run-script.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { NodeObject } from '../../connections/objects/objects.ts';
import { listMachines } from '../../connections/objects/platform-reads.ts';

export async function inspectProvisioning(
  access: ClusterAccess,
  old: string,
): Promise<{ provision: ProvisionObservation }> {
  const others = Object.keys(access.cluster.masters).filter((name) => name !== old);
  const [registered, ...answers] = await Promise.all([
    readRegistered(access),
    ...others.map((node) => readingOf(readMachineSet(access, node), `the API server on ${node}`)),
  ]);
  const machineSet =
    answers.find(({ known }) => known) ?? answers[0] ?? unknown('there is no other master', 'the inventory');
  return { provision: { registered, machineSet } };
}

async function readMachineSet(access: NodeAccess, node: string) {
  const { state } = await runScript(access, node, ['read-machine-set.sh'], 50_000);
  if (state === 'Active' || state === 'Inactive' || state === 'absent') return state;
  throw new Error('its state is neither Active nor Inactive');
}

export function readRegistered(access: ClusterAccess): Promise<ProvisionObservation['registered']> {
  const reading = withApi(access, async (api): Promise<Registered> => {
    const [{ items }, machines = []] = await Promise.all([
      // The etcd operator's own selector.
      api.get<{ items: NodeObject[] }>('/api/v1/nodes', { labelSelector: 'node-role.kubernetes.io/master' }),
      listMachines(api),
    ]);
    return {
      nodes: items.map((object) => {
        const node = parseNode(object);
        // A kubelet may report any text, and the address is passed to ssh.
        return Object.assign(node, {
          name: object.metadata?.name ?? '',
          internalIps: node.internalIps.filter(isHostName),
        });
      }),
      machines: machines.map(({ metadata: { name = '', uid = '', annotations } = {} }) => {
        const host = annotations?.['metal3.io/BareMetalHost']?.split('/').at(-1) ?? '';
        return isHostName(host) ? { name, uid, host } : { name, uid };
      }),
    };
  });
  return readingOf(reading, 'GET nodes and machines');
}
