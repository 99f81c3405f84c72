import { evidenceFrom, type Reading } from '../../../cluster/reading.ts';
import type { Refuse } from '../../../run/verdict.ts';
import type { ReplacementParameters } from '../parameters.ts';
import { refuse } from '../refusals.ts';
import { type MachineSet, type MasterMachine, masterMachinesIn, type Registered } from './observation.ts';

/** Whether an active ControlPlaneMachineSet will replace the dead master, and no other. */

interface Subject {
  set: MachineSet;
  nodes: Registered['nodes'];
  survivors: { node: string; machine: MasterMachine | undefined }[];
  old: MasterMachine | undefined;
  /** The control plane Machines that belong to no master in the inventory. */
  extra: MasterMachine[];
}

export function checkMachineSet(
  set: Reading<MachineSet> & { known: true },
  registered: Registered,
  common: Pick<ReplacementParameters, 'survivors'>,
  oldUid: string | undefined,
): Refuse | undefined {
  const machines = masterMachinesIn(registered);
  const old = machines.find(({ uid }) => uid === oldUid);
  const survivors = common.survivors.map(({ node }) => ({
    node,
    machine: machines.find((machine) => machine.node === node),
  }));
  const extra = machines.filter((one) => one !== old && survivors.every(({ machine }) => machine !== one));
  const subject = { set: set.value, nodes: registered.nodes, survivors, old, extra };
  const isOutsideSet = oldUid !== undefined && !old;
  const checks = [
    [
      'MachineSetActive',
      'the ControlPlaneMachineSet is active, but cpr cannot tell that it would replace this master',
      isOutsideSet ? ["the master's Machine lacks the master role label"] : mismatches(subject),
    ],
    ['MachineSetUpdating', 'the ControlPlaneMachineSet has other Machines to replace', updates(subject)],
    ['MachineSetDegraded', 'the ControlPlaneMachineSet cannot provide a new master', faults(subject)],
  ] as const;
  for (const [reason, because, facts] of checks)
    if (facts.length > 0)
      return refuse(reason, because, evidenceFrom(`${set.source} and GET machines`, facts));
  return undefined;
}

function factsIn(candidates: (string | false | undefined)[]): string[] {
  return candidates.filter((fact) => typeof fact === 'string');
}

function mismatches({ set, survivors, old }: Subject): string[] {
  const masters = survivors.length + 1;
  return factsIn([
    set.isDeleting && 'the set is being deleted',
    // Both create a Machine as soon as one is marked for deletion.
    !['RollingUpdate', 'OnDelete'].includes(set.strategy) && `its strategy is ${set.strategy}`,
    set.replicas !== masters && `it has ${set.replicas} replicas, but there are ${masters} masters`,
    old && old.owner !== set.uid && `it does not own Machine ${old.name}`,
    old?.host !== undefined && `Machine ${old.name} is on the bare metal host ${old.host}`,
    ...survivors.map(({ node, machine }) => machine?.owner !== set.uid && `it owns no Machine of ${node}`),
  ]);
}

/**
 * The Progressing condition is not used, because a dead master alone sets it: only Ready Machines count as updated. An
 * update shows as Ready Machines that are not updated.
 */
function updates(subject: Subject): string[] {
  const { set, survivors, extra } = subject;
  const outdated = set.readyReplicas - set.updatedReplicas;
  return factsIn([
    !set.isObserved && "the set's controller has not processed its latest change",
    outdated > 0 && `Ready Machines that differ from the template (${set.strategy}): ${outdated}`,
    ...survivors.map(({ node, machine }) => machine?.isDeleting && `the Machine of ${node} is being deleted`),
    ...extra.map((one) => !isReplacement(one, subject) && `Machine ${one.name} is an additional master`),
  ]);
}

/** The set has already reacted to a deletion, for example by a MachineHealthCheck. */
function isReplacement(machine: MasterMachine, { set, survivors, old, extra }: Subject): boolean {
  const index = indexOf(machine);
  if (extra.length > 1 || machine.owner !== set.uid || index === undefined) return false;
  if (old) return old.isDeleting && indexOf(old) === index;
  return survivors.every((one) => ![index, undefined].includes(indexOf(one.machine)));
}

/** The set pairs a Machine with its replacement by the number at the end of their names. */
function indexOf(machine: MasterMachine | undefined): string | undefined {
  return /-(\d+)$/.exec(machine?.name ?? '')?.[1];
}

function faults({ set, nodes, survivors, old, extra }: Subject): string[] {
  // A cloud deletes the Node of an instance that no longer exists. The set then fails until that Machine is gone too.
  const isErrorExpected = old?.node !== undefined && nodes.every(({ name }) => name !== old.node);
  const isReady = (node: string) => nodes.some(({ name, ready }) => name === node && ready === 'True');
  return factsIn([
    set.degraded,
    !isErrorExpected && set.error,
    ...survivors.map(
      ({ node, machine }) =>
        !(machine?.phase === 'Running' && isReady(node)) &&
        `${node} is not Ready, or its Machine is not Running`,
    ),
    ...extra.map(failureOf),
  ]);
}

/** The set never replaces a failed Machine unless someone deletes it. */
export function failureOf({ name, phase, isDeleting, error }: MasterMachine): string | undefined {
  return phase === 'Failed' && !isDeleting
    ? `the new Machine ${name} has failed: ${error ?? 'it reports no error'}`
    : undefined;
}
