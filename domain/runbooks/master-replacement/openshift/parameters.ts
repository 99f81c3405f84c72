import type { MasterEntry } from '../../../cluster/master-entry.ts';
import { ifDefined } from '../../../if-defined.ts';
import type { GoalParameters } from '../../../run/etcd/parameters.ts';
import type { ReplacementParameters } from '../parameters.ts';
import type { MachineRef, NamedNode } from './observation.ts';

export interface ProvisionParameters extends ReplacementParameters, Pick<GoalParameters, 'overrides'> {
  oldMachine?: MachineRef;
  /** A surviving master's Machine. Absent without the Machine API. */
  template?: MachineRef;
  /** The active ControlPlaneMachineSet, which creates the new Machine. Without it, a person does. */
  machineSet?: { uid: string };
}

export interface ProvisionInput {
  cluster: string;
  pins: ProvisionParameters;
}

export interface NewNodeInput extends ProvisionInput {
  node: NamedNode;
}

/** To the operator, a new Node is a master whose member was removed, so EtcdRecovery's goals apply. */
export function goalOf({
  pins: { clusterId, survivors, overrides, target },
  node,
}: NewNodeInput): GoalParameters {
  return {
    clusterId,
    survivors,
    overrides,
    strategy: 'replace',
    target: { ...target, node: node.name, addresses: node.internalIps },
    certificates: { cure: 'none' },
  };
}

/**
 * The new master's inventory entry, which never has a host key. `sshHost` is kept only if the name is unchanged,
 * because it may select the key in known_hosts.
 */
export function entryOf({ pins: { old, target }, node: { name, internalIps } }: NewNodeInput): MasterEntry {
  const { address, apiPort, sshHost } = old.entry;
  return {
    address: internalIps.includes(address) ? address : internalIps[0]!,
    ...ifDefined({ apiPort }),
    ...(sshHost !== undefined && name === target.node && { sshHost }),
  };
}
