import { hostsOf, includesHost } from '../../../cluster/etcd/addresses.ts';
import type { WaitText } from '../../../run/postconditions/postcondition.ts';
import { listOf } from '../../../text.ts';
import { failureOf } from './machine-set.ts';
import {
  type MachineRef,
  type MasterMachine,
  masterMachinesIn,
  type NamedNode,
  type Registered,
} from './observation.ts';
import type { ProvisionParameters } from './parameters.ts';

/**
 * The two steps that wait for a person or for the ControlPlaneMachineSet. Objects are compared by UID, because
 * replacements may reuse their names.
 */

export type Progress<T> = { done: T } | { waiting: WaitText[] } | { failed: string };

export const ocMachineApi = 'oc -n openshift-machine-api';

export function checkOldNodeGone(
  { nodes, machines }: Registered,
  { old, oldMachine, target, machineSet }: ProvisionParameters,
): Progress<true> {
  const node = nodes.find(({ uid }) => uid === old.uid);
  const machine = machines.find(({ uid }) => uid === oldMachine?.uid);
  if (machineSet && machine) return { waiting: deletionObstacles(machine, node) };
  return checkDeletionByPerson(target.node, node, machine);
}

/** The run only shows how to skip the drain, because that overrides the disruption budgets of other people's pods. */
function deletionObstacles(
  machine: MachineRef & Partial<MasterMachine>,
  node: NamedNode | undefined,
): WaitText[] {
  const { name, hasEtcdHook, otherHooks = [], drainError } = machine;
  const hooks = [...(hasEtcdHook ? ['EtcdQuorumOperator'] : []), ...otherHooks];
  if (hooks.length > 0)
    return [`until the owners of these hooks remove them from Machine ${name}: ${listOf(hooks)}`];
  if (drainError === undefined) return [`for the provider to delete Machine ${name} and its instance`];
  const drain: WaitText = `for the drain, which reports: ${drainError}`;
  const skip = `${ocMachineApi} annotate machine ${name} machine.openshift.io/exclude-node-draining=`;
  return node?.ready === 'True'
    ? [drain]
    : [drain, `for you to skip the drain if it keeps failing: \`${skip}\``];
}

function checkDeletionByPerson(
  name: string,
  node: NamedNode | undefined,
  machine: MachineRef | undefined,
): Progress<true> {
  // If the old master returns, the operator adds its member again. Deleting its Machine would then destroy that member.
  if (node?.ready === 'True')
    return {
      waiting: [
        `until the old Node ${node.name} is no longer Ready. Delete nothing. If its machine is back, abort this run`,
      ],
    };
  const waiting: WaitText[] = [];
  if (machine?.host)
    waiting.push(
      `for you to note the BMC settings and credentials of the old host, and delete it: \`${ocMachineApi} delete bmh ${machine.host}\``,
    );
  if (machine)
    waiting.push(
      `for you to note the zone and subnet of the old Machine, and delete it, which destroys its instance: \`${ocMachineApi} delete machine ${machine.name}\``,
    );
  else if (node) waiting.push(`for you to delete the old Node: \`oc delete node ${name}\``);
  return waiting.length > 0 ? { waiting } : { done: true };
}

export function newNodesIn(
  { nodes }: Registered,
  { old, survivors }: Pick<ProvisionParameters, 'old' | 'survivors'>,
): NamedNode[] {
  return nodes.filter(({ name, uid }) => uid !== old.uid && survivors.every(({ node }) => node !== name));
}

export function checkNewNode(registered: Registered, params: ProvisionParameters): Progress<NamedNode> {
  const found = newNodesIn(registered, params);
  const [node] = found;
  const provided = found.length < 2 && params.machineSet && checkNewMachine(registered, params, node);
  if (provided) return provided;
  if (!node) return { waiting: creationInstructions(params) };
  if (found.length > 1)
    return {
      waiting: [
        `until there is only one new master Node. Remove all but one of ${listOf(found.map(({ name }) => name))}, and keep any that has an etcd member`,
      ],
    };
  const peers = params.survivors.flatMap(({ peerUrls }) => hostsOf(peerUrls));
  if (node.internalIps.length === 0 || node.internalIps.some((address) => includesHost(peers, address)))
    return { waiting: [`until the new Node ${node.name} has an InternalIP of its own`] };
  return node.ready === 'True' ? { done: node } : { waiting: [`until the new Node ${node.name} is Ready`] };
}

/** Undefined once the set's new Machine names this Node. Any other Node is not the approved replacement. */
function checkNewMachine(
  registered: Registered,
  { machineSet, survivors }: ProvisionParameters,
  node: NamedNode | undefined,
): Progress<never> | undefined {
  const [machine, ...more] = masterMachinesIn(registered).filter(
    (one) =>
      one.owner === machineSet?.uid && !one.isDeleting && survivors.every((other) => other.node !== one.node),
  );
  if (!machine) return { waiting: ['for the ControlPlaneMachineSet to create a Machine'] };
  if (more.length > 0)
    return {
      failed: `the set has several new Machines: ${listOf([machine, ...more].map(({ name }) => name))}`,
    };
  const failed = failureOf(machine);
  if (failed !== undefined) return { failed };
  if (node && machine.node === node.name) return undefined;
  return {
    waiting: [`for the Node of Machine ${machine.name}, whose phase is ${machine.phase || 'not set yet'}`],
  };
}

function creationInstructions({ template }: ProvisionParameters): WaitText[] {
  const approve =
    'for the new Node to register. If `oc get csr` shows its requests as Pending, check and approve them: `oc adm certificate approve NAME`';
  if (!template) return ['for you to install one new master in the same way as the original ones', approve];
  return [
    ...(template.host
      ? (['for you to create a BareMetalHost and its BMC Secret for the new machine'] as const)
      : []),
    `for you to copy a master's Machine: \`${ocMachineApi} get machine ${template.name} -o yaml >new.yaml\``,
    "for you to give the copy a new name and the old Machine's zone and subnet, remove its status, annotations and spec.providerID, and run `oc create -f new.yaml`",
    approve,
  ];
}
