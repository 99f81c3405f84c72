import type { MasterNode } from '../../../cluster/etcd/observation.ts';
import type { Reading } from '../../../cluster/reading.ts';

export interface ProvisionObservation {
  /** The state of the ControlPlaneMachineSet. */
  machineSet: Reading<'Active' | 'Inactive' | 'absent'>;
  /** Only if the set is active. Workers up to 0.4.0 do not report it. */
  activeSet?: Reading<MachineSet>;
  registered: Reading<Registered>;
}

export interface MachineSet {
  uid: string;
  strategy: string;
  replicas: number;
  isDeleting: boolean;
  /** Whether the status describes the current spec. */
  isObserved: boolean;
  readyReplicas: number;
  /** The Machines that are Ready and match the template. */
  updatedReplicas: number;
  /** Describes the Degraded condition, unless it is False. A degraded set creates no Machine. */
  degraded?: string;
  /** Describes the Error condition, if it is True. */
  error?: string;
}

/** The master Nodes and the Machines in the API, whether or not the inventory lists them. */
export interface Registered {
  nodes: NamedNode[];
  machines: (MachineRef | MasterMachine)[];
}

export interface NamedNode extends MasterNode {
  name: string;
}

export interface MachineRef {
  name: string;
  uid: string;
  /** The name of its BareMetalHost. */
  host?: string;
}

/** A Machine with the master role. */
export interface MasterMachine extends MachineRef {
  phase: string;
  isDeleting: boolean;
  /** The name of its Node, which may no longer exist. */
  node?: string;
  addresses: string[];
  /** The UID of its controller. */
  owner?: string;
  hasEtcdHook: boolean;
  /** The other preDrain and preTerminate hooks, each with its owner. */
  otherHooks: string[];
  /** Why the provider could not create or find the instance. */
  error?: string;
  /** Why the last attempt to drain its Node failed. */
  drainError?: string;
}

export function masterMachinesIn({ machines }: Registered): MasterMachine[] {
  return machines.filter((machine) => 'phase' in machine);
}
