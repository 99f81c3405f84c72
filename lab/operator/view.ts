import { type Api, listOf } from '../cluster/api/client.ts';
import { internalAddresses, type NodeObject, type PodObject } from '../cluster/api/objects.ts';
import { type MachineObject, MACHINES } from '../platform/machines.ts';
import { type DataKind, type DataObject, getIfAny, pathOf, PODS } from './objects.ts';
import { operandOf } from './operand.ts';
import { ETCD, type EtcdResource } from './own-status.ts';
import type { Machine, Master, Operand } from './rules/types.ts';

export const MASTERS = '/api/v1/nodes?labelSelector=node-role.kubernetes.io%2Fmaster';

/** A snapshot of the cluster, which the operator's controllers use as input. */
export interface View {
  etcd: EtcdResource;
  masters: readonly Master[];
  /** Undefined if the cluster has no Machines, and so no functional Machine API. */
  machines: readonly Machine[] | undefined;
  /** Everything in openshift-etcd. */
  pods: readonly PodObject[];
  operands: readonly Operand[];
  object(kind: DataKind, name: string): DataObject | undefined;
  names(kind: DataKind): readonly string[];
  /** Changes whenever a Node, Machine or ConfigMap changes, which triggers the removal controller. */
  events: string;
}

/** Fails if any read fails, so that no decision is based on an incomplete view. */
export async function readView(api: Api): Promise<View> {
  const [etcd, nodes, machines, pods, configMaps, secrets] = await Promise.all([
    api.get<EtcdResource>(ETCD),
    listOf<NodeObject>(api, MASTERS),
    getIfAny<{ items: MachineObject[] }>(api, MACHINES),
    listOf<PodObject>(api, PODS),
    listOf<DataObject>(api, pathOf('configmap')),
    listOf<DataObject>(api, pathOf('secret')),
  ]);
  const objects = { configmap: byName(configMaps), secret: byName(secrets) };
  const watched = [...nodes, ...(machines?.items ?? []), ...configMaps];
  const masters = nodes.map(masterOf).toSorted((a, b) => a.name.localeCompare(b.name));
  return {
    etcd,
    masters,
    machines: machines?.items.some(({ status }) => status?.phase === 'Running')
      ? machines.items.map(machineOf)
      : undefined,
    pods,
    operands: pods.map(operandOf).filter((operand) => operand !== undefined),
    object: (kind, name) => objects[kind].get(name),
    names: (kind) => [...objects[kind].keys()],
    events: watched.map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`).join(' '),
  };
}

function byName(items: readonly DataObject[]): Map<string, DataObject> {
  return new Map(items.map((item) => [item.metadata.name, item]));
}

export function masterOf({ metadata, status }: NodeObject): Master {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return {
    name: metadata.name,
    address: internalAddresses(status?.addresses)[0] ?? '',
    ready: ready?.status === 'True',
    since: ready?.lastTransitionTime ?? '',
    reason: ready?.reason ?? '',
    message: ready?.message ?? '',
  };
}

function machineOf({ metadata, spec, status }: MachineObject): Machine {
  const hooks = spec?.lifecycleHooks?.preDrain ?? [];
  return {
    name: metadata.name,
    addresses: internalAddresses(status?.addresses),
    deleting: metadata.deletionTimestamp !== undefined,
    hooked: hooks.some(
      ({ name, owner }) => name === 'EtcdQuorumOperator' && owner === 'clusteroperator/etcd',
    ),
  };
}
