import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import type {
  ProvisionObservation,
  Registered,
} from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { readingOf } from '../../cluster/control-plane/readings.ts';
import { parseNode } from '../../cluster/etcd/parse/master.ts';
import { type NodeAccess, runScript } from '../../cluster/etcd/run-script.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import { requireValue } from '../../connections/node/script-values.ts';
import type { NodeObject } from '../../connections/objects/objects.ts';
import { listMachines } from '../../connections/objects/platform-reads.ts';
import { parseMachineSet, parseRegisteredMachine } from './parse.ts';

export async function inspectProvisioning(
  access: ClusterAccess,
  old: string,
): Promise<{ provision: ProvisionObservation }> {
  const others = Object.keys(access.cluster.masters).filter((name) => name !== old);
  const [registered, ...answers] = await Promise.all([
    readRegistered(access),
    ...others.map((node) => readingOf(readMachineSet(access, node), `the API server on ${node}`)),
  ]);
  const answer =
    answers.find((one) => one.known) ?? answers[0] ?? unknown('there is no other master', 'the inventory');
  if (!answer.known) return { provision: { registered, machineSet: answer } };
  const { state, set } = answer.value;
  const machineSet = known(state, answer.source);
  return { provision: { registered, machineSet, ...(set && { activeSet: known(set, answer.source) }) } };
}

async function readMachineSet(access: NodeAccess, node: string) {
  const values = await runScript(access, node, ['read-machine-set.sh'], 50_000);
  const { state } = values;
  if (state === 'Active') return { state, set: parseMachineSet(requireValue(values, 'set')) } as const;
  if (state === 'Inactive' || state === 'absent') return { state, set: undefined } as const;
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
      machines: machines.map(parseRegisteredMachine),
    };
  });
  return readingOf(reading, 'GET nodes and machines');
}
