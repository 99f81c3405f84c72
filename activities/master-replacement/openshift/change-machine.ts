import type { ActivityResult } from '../../../domain/run/activities.ts';
import {
  type MasterMachine,
  masterMachinesIn,
} from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { findMemberDoubt } from '../../../domain/runbooks/master-replacement/openshift/old-member.ts';
import type {
  ProvisionInput,
  ProvisionParameters,
} from '../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import { readAllMembers } from '../../cluster/etcd/observe/read-members.ts';
import { type Command, runScript } from '../../cluster/etcd/run-script.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { readRegistered } from './inspect.ts';

/** Whether the old Machine is being deleted or is gone, regardless of who deleted it. */
export async function isOldMachineDeleted(
  access: ClusterAccess,
  { pins: params }: ProvisionInput,
): Promise<boolean> {
  const { machine } = await readOld(access, params);
  return machine?.isDeleting ?? true;
}

export async function deleteOldMachine(
  access: ClusterAccess,
  { pins: params }: ProvisionInput,
): Promise<ActivityResult> {
  const { machine, isReady } = await readOld(access, params);
  const changed =
    machine?.isDeleting === false && (await change(access, params, { machine, isReady }, 'delete'));
  return {
    changed,
    sentence: `the Machine of ${params.target.node} ${changed ? 'was' : 'was already'} deleted`,
  };
}

/**
 * The etcd operator removes its hook under the same condition, but it may have been running on the dead master. It does
 * not add the hook again to a Machine that is being deleted.
 */
export async function removeEtcdHook(
  access: ClusterAccess,
  { pins: params }: ProvisionInput,
): Promise<ActivityResult> {
  const { machine, isReady } = await readOld(access, params);
  const changed =
    machine?.hasEtcdHook === true && (await change(access, params, { machine, isReady }, 'remove-hook'));
  const sentence = `the etcd hook ${changed ? 'was' : 'was already'} removed from the Machine of ${params.target.node}`;
  return { changed, sentence };
}

async function readOld(access: ClusterAccess, { oldMachine }: ProvisionParameters) {
  const registered = await readRegistered(access);
  if (!registered.known) throw failure('ApiUnreachable', `cannot read the Machines: ${registered.why}`);
  const machine = masterMachinesIn(registered.value).find(({ uid }) => uid === oldMachine?.uid);
  const isReady = registered.value.nodes.some(
    ({ name, ready }) => name === machine?.node && ready === 'True',
  );
  return { machine, isReady };
}

/** Both changes lead to the destruction of the instance, so each first proves that the master is still dead. */
async function change(
  access: ClusterAccess,
  params: ProvisionParameters,
  { machine, isReady }: { machine: MasterMachine; isReady: boolean },
  how: 'delete' | 'remove-hook',
): Promise<boolean> {
  if (isReady) throw failure('PreconditionFailed', `the Node of Machine ${machine.name} is Ready again`);
  const doubt = findMemberDoubt(await readAllMembers(access, params), params, machine);
  if (doubt)
    throw failure(
      doubt.kind === 'listed' ? 'PreconditionFailed' : 'MembershipUnclear',
      `Machine ${machine.name} may have an etcd member: ${doubt.because}`,
    );
  const command: Command = ['change-machine.sh', how, machine.name, machine.uid];
  const { changed } = await runScript(access, params.executor.node, command, 60_000, params.runId);
  return changed === 'yes';
}
