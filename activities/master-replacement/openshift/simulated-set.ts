import { valueOf } from '../../../domain/cluster/reading.ts';
import type { MasterMachine } from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { etcdObservationOf } from '../../simulator/etcd/observe.ts';
import { etcdMasterIn, type EtcdModel, type SimulatedMachineSet } from '../../simulator/etcd/state.ts';
import { healthyNode } from '../../simulator/state.ts';

const setUid = 'uid-machine-set';

function machine(name: string, more: Partial<MasterMachine>): MasterMachine {
  const lifecycle = { isDeleting: false, owner: setUid, hasEtcdHook: true, otherHooks: [] };
  return { name, uid: `uid-${name}`, phase: 'Running', addresses: [], ...lifecycle, ...more };
}

/** Puts the masters under an active ControlPlaneMachineSet. */
export function activateMachineSet(cluster: EtcdModel): SimulatedMachineSet {
  const { masters } = etcdObservationOf(cluster, new Date(0));
  const machines = masters.flatMap(({ name: node, machine: reading }) => {
    const own = valueOf(reading);
    return own?.state === 'present' ? machine(own.name, { node, addresses: own.addresses }) : [];
  });
  const ready = Object.values(cluster.model.masters).filter((master) => master.ready).length;
  const counts = { replicas: machines.length, readyReplicas: ready, updatedReplicas: ready };
  const set = { uid: setUid, strategy: 'RollingUpdate', isDeleting: false, isObserved: true, ...counts };
  return (cluster.model.machineSet = { set, machines });
}

/** The provider finishes the deletion of each Machine that nothing holds. */
export function finishDeletions(simulated: SimulatedMachineSet): void {
  simulated.machines = simulated.machines.filter(
    (one) => !one.isDeleting || one.hasEtcdHook || one.otherHooks.length > 0 || one.drainError !== undefined,
  );
}

/** The set creates the Machine that is missing. Its master has a new name and address. */
export function createMissingMachine(cluster: EtcdModel, simulated: SimulatedMachineSet, old: string): void {
  const { set, machines, providerError: error } = simulated;
  if (machines.length >= set.replicas) return;
  const index = Object.keys(cluster.model.masters).indexOf(old);
  const [name, address] = [`master-x7k2p-${index}`, `10.78.0.${31 + index}`];
  if (error !== undefined) {
    machines.push(machine(name, { phase: 'Failed', error }));
    return;
  }
  machines.push(machine(name, { node: name, addresses: [address] }));
  startNewMaster(cluster, old);
  Object.assign(etcdMasterIn(cluster, old), { address, machine: address, inAllCerts: '' });
  cluster.model.masters = renamed(cluster.model.masters, old, name);
  cluster.nodes = renamed(cluster.nodes, old, name);
}

export function startNewMaster(cluster: EtcdModel, name: string): void {
  const fresh = { stopped: false, ready: true, ssh: true, kubelet: 'well', data: 'lost', revision: 0 };
  Object.assign(etcdMasterIn(cluster, name), fresh);
  cluster.nodes[name] = healthyNode();
}

function renamed<T>(record: Record<string, T>, old: string, name: string): Record<string, T> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key === old ? name : key, value]));
}
