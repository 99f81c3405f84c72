import { mapReading } from '../../../activities/cluster/control-plane/readings.ts';
import { parseEtcdPod, parseMachine, parseNode } from '../../../activities/cluster/etcd/parse/master.ts';
import { parseEtcdOperator } from '../../../activities/cluster/platform/parse-platform.ts';
import type { NodeObject } from '../../../activities/connections/objects/objects.ts';
import { etcdNamespace } from '../../../domain/cluster/etcd/names.ts';
import type { EtcdMaster, EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import type { MasterObservation, Observation } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown } from '../../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { countSignatures } from '../read/logs/etcd-log.ts';
import { nodeNamed, objectsOf, readingOf, readingOfNode, readingOfOne, sources } from './objects.ts';

/** The detailed observation of the etcd members and operator. Undefined if the must-gather lacks the operator. */
export function etcdObservationOf(
  collected: Collected,
  { cluster, at, api, masters, platform, cost }: Observation,
): EtcdObservation | undefined {
  const operator = readingOfOne(collected, 'Etcd', parseEtcdOperator);
  if (!operator.known) return undefined;
  const { version, pools, remediators } = platform;
  return {
    cluster,
    at,
    api,
    masters: masters.map((master) => etcdMasterOf(collected, master, masters.length)),
    operator,
    version: orUnknown(version, sources.ClusterVersion),
    pools: orUnknown(pools, sources.MachineConfigPool),
    topology: readingOfOne(collected, 'Infrastructure', ({ status }) => ({
      controlPlane: status?.controlPlaneTopology ?? '',
    })),
    remediators,
    copies: unknown('a must-gather does not include the inventory', 'must-gather'),
    cost,
  };
}

function orUnknown<T>(reading: Reading<T | 'none'> | undefined, source: string): Reading<T> {
  if (!reading || (reading.known && reading.value === 'none'))
    return unknown('not included in the must-gather', source);
  return reading as Reading<T>;
}

function etcdMasterOf(
  collected: Collected,
  { name, node, member }: MasterObservation,
  masters: number,
): EtcdMaster {
  const object = nodeNamed(collected, name);
  const onNode = unknown('a must-gather does not include a node inspection', 'must-gather');
  return {
    name,
    node: readingOfNode(object, parseNode),
    machine: machineOf(collected, name, object),
    pod: podOf(collected, name),
    kubelet: mapReading(node, ({ ready }) => ({
      authenticates: ready !== 'Unknown',
      detail: `its Node is Ready=${ready}`,
    })),
    host: hostOf(collected, name, masters),
    view: member ?? {
      self: onNode,
      members: onNode,
      status: onNode,
      read: onNode,
      reach: onNode,
      alarms: onNode,
    },
    certificates: unknown('the Secret etcd-all-certs is redacted in a must-gather', 'must-gather'),
    room: onNode,
  };
}

/**
 * Derives host state from the member's log, because the disk was not inspected. Without a logged fault, the state is
 * unknown. With one, all other fields are reported as healthy so that only the log affects the diagnosis.
 */
function hostOf({ etcdLogs }: Collected, name: string, masters: number): EtcdMaster['host'] {
  const source = `namespaces/openshift-etcd/pods/etcd-${name}/etcd/etcd/logs`;
  const log = countSignatures(etcdLogs.get(`etcd-${name}`) ?? [], masters);
  if (Object.values(log).every((times) => times === 0))
    return unknown('a must-gather does not include a disk inspection, and the log shows no fault', source);
  return known(
    {
      data: { state: 'present', faults: [], freeBytes: 0, writable: true, ownMount: false },
      manifest: { state: 'present' },
      certificates: { state: 'usable', detail: '' },
      log,
    },
    source,
  );
}

/** An absent pod counts as missing only if its namespace was gathered. */
function podOf(collected: Collected, name: string): EtcdMaster['pod'] {
  return readingOf(collected, 'Pod', (pods) => {
    const own = pods.filter(({ metadata }) => metadata?.namespace === etcdNamespace);
    if (own.length === 0) throw new Error(`the must-gather has no pods in ${etcdNamespace}`);
    return parseEtcdPod(own, name);
  });
}

function machineOf(collected: Collected, name: string, node: NodeObject | undefined): EtcdMaster['machine'] {
  const annotations = node?.metadata?.annotations;
  const hasMachine = annotations?.['machine.openshift.io/machine'] !== undefined;
  const machines = objectsOf(collected, 'Machine');
  // A cluster may have no Machines at all. If the Node refers to one, the must-gather is incomplete.
  if (machines.length === 0 && !hasMachine && node) return known({ state: 'none' }, sources.Machine);
  return readingOf(collected, 'Machine', (all) => parseMachine(all, { name, annotations }));
}
