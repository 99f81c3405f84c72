import { randomBytes } from 'node:crypto';
import { type Api, listOf, remove } from '../cluster/api/client.ts';
import type { Metadata, NodeObject } from '../cluster/api/objects.ts';
import type { Loop } from './loops.ts';
import { listMachines, MACHINE_NAMESPACE, type MachineObject, MACHINES } from './machines.ts';

const KIND = { apiVersion: 'machine.openshift.io/v1', kind: 'ControlPlaneMachineSet' };
export const MACHINE_SETS = `/apis/${KIND.apiVersion}/namespaces/${MACHINE_NAMESPACE}/controlplanemachinesets`;

const ROLE = 'machine.openshift.io/cluster-api-machine-role';

export interface MachineSetObject {
  metadata: Metadata & { generation?: number };
  spec: {
    state: string;
    replicas: number;
    template: { machines_v1beta1_machine_openshift_io: { metadata: Pick<Metadata, 'labels'>; spec: object } };
  };
}

/** A set for three masters. Its template has the etcd hook, because the stand-in operator does not add it. */
export function machineSet(state: 'Active' | 'Inactive'): object {
  const preDrain = [{ name: 'EtcdQuorumOperator', owner: 'clusteroperator/etcd' }];
  const machine = {
    metadata: { labels: { [ROLE]: 'master' } },
    spec: { lifecycleHooks: { preDrain }, providerSpec: {} },
  };
  const template = { machines_v1beta1_machine_openshift_io: machine };
  return {
    ...KIND,
    metadata: { name: 'cluster', namespace: MACHINE_NAMESPACE },
    spec: { state, replicas: 3, strategy: { type: 'RollingUpdate' }, template },
  };
}

/**
 * Stands in for the ControlPlaneMachineSet's controller, if an active set exists. It adopts the masters' Machines, and
 * creates one as soon as another is marked for deletion. No Machine is ever outdated.
 */
export function machineSetController(): Loop {
  return {
    name: 'control-plane-machine-set',
    everyMs: 2000,
    async step({ lab: { api }, log }) {
      const [set] = await listOf<MachineSetObject>(api, MACHINE_SETS);
      if (set?.spec.state !== 'Active') return;
      const { name, uid } = set.metadata;
      const ownerReferences = [{ ...KIND, name, uid, controller: true }];
      const machines = (await listMachines(api)).filter(
        ({ metadata }) => metadata.labels?.[ROLE] === 'master',
      );
      for (const { metadata } of machines.filter((machine) => !isOwned(machine)))
        await api.send('PATCH', `${MACHINES}/${metadata.name}`, { metadata: { ownerReferences } });
      const status = statusOf(set, machines, await listOf<NodeObject>(api, '/api/v1/nodes'));
      await api.send('PATCH', `${MACHINE_SETS}/${name}/status`, { status });
      const index = missingIndex(set, machines);
      if (index !== undefined) log(`created ${await createMachine(api, set, index, ownerReferences)}`);
    },
  };
}

function missingIndex({ spec }: MachineSetObject, machines: MachineObject[]): number | undefined {
  const names = machines.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : metadata.name));
  return Array.from({ length: spec.replicas }, (_, index) => index).find((index) =>
    names.every((name) => !name.endsWith(`-${index}`)),
  );
}

/** The real controller counts a Node as Ready for another 20 minutes. Here, a dead master sets Progressing at once. */
function statusOf({ metadata, spec }: MachineSetObject, machines: MachineObject[], nodes: NodeObject[]) {
  const ready = nodes.filter(
    (node) =>
      machines.some(({ status }) => status?.nodeRef?.name === node.metadata.name) &&
      node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'),
  ).length;
  return {
    observedGeneration: metadata.generation,
    replicas: machines.length,
    readyReplicas: ready,
    updatedReplicas: ready,
    conditions: [
      { type: 'Degraded', status: 'False' },
      { type: 'Progressing', status: ready === spec.replicas ? 'False' : 'True' },
    ],
  };
}

async function createMachine(api: Api, set: MachineSetObject, index: number, ownerReferences: object[]) {
  const { metadata, spec } = set.spec.template.machines_v1beta1_machine_openshift_io;
  const name = `lab-master-${randomBytes(3).toString('hex').slice(1)}-${index}`;
  await api.send('POST', MACHINES, {
    apiVersion: 'machine.openshift.io/v1beta1',
    kind: 'Machine',
    metadata: { ...metadata, name, ownerReferences, finalizers: ['machine.machine.openshift.io'] },
    spec,
  });
  return name;
}

function isOwned({ metadata }: MachineObject): boolean {
  return metadata.ownerReferences?.some(({ kind }) => kind === KIND.kind) ?? false;
}

/**
 * Stands in for the provider, for the Machines of the set. Once a deleted Machine has no preDrain hook, it deletes the
 * Node and releases the Machine, without a drain. A new Machine stays in Provisioning until a test boots its node.
 */
export function machineProvider(): Loop {
  return {
    name: 'machine-provider',
    everyMs: 2000,
    async step({ lab: { api }, log }) {
      for (const { metadata, spec, status = {} } of (await listMachines(api)).filter(isOwned)) {
        const path = `${MACHINES}/${metadata.name}`;
        const phase = metadata.deletionTimestamp ? 'Deleting' : (status.phase ?? 'Provisioning');
        if (phase !== status.phase) await api.send('PATCH', `${path}/status`, { status: { phase } });
        if (phase !== 'Deleting' || hasHooks(spec)) continue;
        if (status.nodeRef) await remove(api, `/api/v1/nodes/${status.nodeRef.name}`);
        await api.send('PATCH', path, { metadata: { finalizers: null } });
        log(`deleted ${metadata.name} and its Node`);
      }
    },
  };
}

function hasHooks(spec: MachineObject['spec']): boolean {
  return (spec?.lifecycleHooks?.preDrain ?? []).length > 0;
}
