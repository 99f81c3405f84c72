import { hostsOf, includesHost } from '../../../cluster/etcd/addresses.ts';
import type { WaitText } from '../../../run/postconditions/postcondition.ts';
import { listOf } from '../../../text.ts';
import type { NamedNode, Registered } from './observation.ts';
import type { ProvisionParameters } from './parameters.ts';

/** The two steps that wait for a person. Objects are compared by UID, because replacements may reuse their names. */

export type Progress<T> = { done: T } | { waiting: WaitText[] };

export const ocMachineApi = 'oc -n openshift-machine-api';

export function checkOldNodeGone(
  { nodes, machines }: Registered,
  { old, oldMachine, target }: ProvisionParameters,
): Progress<true> {
  const node = nodes.find(({ uid }) => uid === old.uid);
  const machine = machines.find(({ uid }) => uid === oldMachine?.uid);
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
  else if (node) waiting.push(`for you to delete the old Node: \`oc delete node ${target.node}\``);
  return waiting.length > 0 ? { waiting } : { done: true };
}

export function newNodesIn(
  { nodes }: Registered,
  { old, survivors }: Pick<ProvisionParameters, 'old' | 'survivors'>,
): NamedNode[] {
  return nodes.filter(({ name, uid }) => uid !== old.uid && survivors.every(({ node }) => node !== name));
}

export function checkNewNode(registered: Registered, pins: ProvisionParameters): Progress<NamedNode> {
  const found = newNodesIn(registered, pins);
  const [node] = found;
  if (!node) return { waiting: creationInstructions(pins) };
  if (found.length > 1)
    return {
      waiting: [
        `until there is only one new master Node. Remove all but one of ${listOf(found.map(({ name }) => name))}, and keep any that has an etcd member`,
      ],
    };
  const peers = pins.survivors.flatMap(({ peerUrls }) => hostsOf(peerUrls));
  if (node.internalIps.length === 0 || node.internalIps.some((address) => includesHost(peers, address)))
    return { waiting: [`until the new Node ${node.name} has an InternalIP of its own`] };
  return node.ready === 'True' ? { done: node } : { waiting: [`until the new Node ${node.name} is Ready`] };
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
