import type { MasterNode } from '../../../cluster/etcd/observation.ts';
import type { Reading } from '../../../cluster/reading.ts';

export interface ProvisionObservation {
  /** The state of the ControlPlaneMachineSet. */
  machineSet: Reading<'Active' | 'Inactive' | 'absent'>;
  registered: Reading<Registered>;
}

/** The master Nodes and the Machines in the API, whether or not the inventory lists them. */
export interface Registered {
  nodes: NamedNode[];
  machines: MachineRef[];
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
