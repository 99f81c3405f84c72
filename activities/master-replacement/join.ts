import { hash, randomBytes } from 'node:crypto';
import type { EtcdMember } from '../../domain/cluster/etcd/member.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type { ActivityResult, RollbackResult } from '../../domain/run/activities.ts';
import type { JoinParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { readAllMembers } from '../cluster/etcd/observe/read-members.ts';
import { type NodeAccess, runScript } from '../cluster/etcd/run-script.ts';
import { type MachineInput, runOnMachine } from '../cluster/new-machine/access.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { removeMember } from '../etcd-recovery/change-member.ts';
import { joinFiles } from './join-files.ts';
import { exportApproved, parseSource } from './source.ts';

export type JoinActivityInput = MachineInput<JoinParameters>;

const JOIN_MS = 16 * 60_000;

/** kubeadm cannot resume a join, so an attempt that did not finish is rolled back first. */
export async function joinMaster(
  access: NodeAccess,
  { pins: params }: JoinActivityInput,
): Promise<ActivityResult> {
  const { name } = params.machine;
  reportWaiting([`for kubeadm to join ${name}`]);
  const hasJoined = await settleLastAttempt(access, params, 'status');
  if (!hasJoined) await attemptJoin(access, params);
  await changeToken(access, params, 'delete');
  return { changed: true, sentence: `${name} has joined, and the bootstrap token is deleted` };
}

export async function rollBackJoin(
  access: NodeAccess,
  { pins: params }: JoinActivityInput,
): Promise<RollbackResult> {
  const { name } = params.machine;
  const hasJoined = await settleLastAttempt(access, params, 'abort');
  await changeToken(access, params, 'delete');
  return hasJoined
    ? { changed: false, kept: true, sentence: `${name} stays a master, because it has finished joining` }
    : { changed: true, sentence: `the member, the Node and the bootstrap token of ${name} are removed` };
}

async function attemptJoin(access: NodeAccess, params: JoinParameters): Promise<void> {
  const [values, members] = await Promise.all([
    exportApproved(access, params, 'settings'),
    listMembers(access, params),
  ]);
  const stranger = members.find(({ id }) => params.survivors.every(({ memberId }) => memberId !== id));
  if (stranger)
    throw failure(
      'PreconditionFailed',
      `etcd has a member that is not in the plan: ${stranger.id} at ${stranger.peerUrls.join(', ')}`,
    );
  const secret = randomBytes(8).toString('hex');
  const input = JSON.stringify(
    joinFiles({
      ...(await parseSource(values)),
      members,
      pins: params,
      token: `${tokenId(params)}.${secret}`,
    }),
  );
  await changeToken(access, params, 'create', secret);
  await runOnMachine(access, params, ['join-master.sh', 'join'], { input, timeoutMs: JOIN_MS });
}

/** Returns whether the machine has joined. Otherwise, leaves it without a member, a Node or kubeadm's files. */
async function settleLastAttempt(
  access: NodeAccess,
  params: JoinParameters,
  how: 'status' | 'abort',
): Promise<boolean> {
  const { joined, attempt } = await runOnMachine(access, params, ['join-master.sh', how]);
  if (joined === 'yes' || attempt === undefined) return joined === 'yes';
  const { machine, executor, peerUrl, runId } = params;
  // The member goes first: if it already votes, stopping it could cost quorum.
  const member = (await listMembers(access, params)).find(({ peerUrls }) => peerUrls.includes(peerUrl));
  if (member) await removeMember(access, { ...params, target: { node: machine.name, member } });
  await runOnMachine(access, params, ['reset-join.sh', 'stop', attempt], { timeoutMs: 300_000 });
  await runScript(access, executor.node, ['delete-node.sh', machine.name, 'any'], 60_000, runId);
  await runOnMachine(access, params, ['reset-join.sh', 'forget', attempt]);
  return false;
}

/** Throws unless every approved member responds with quorum. */
async function listMembers(access: NodeAccess, params: JoinParameters): Promise<EtcdMember[]> {
  const lists = (await readAllMembers(access, params)).map(({ name, view: { self, members } }) => {
    if (members.known && valueOf(self)?.clusterId === params.clusterId) return members.value;
    const problem = members.known ? 'belongs to another cluster' : `does not respond: ${members.why}`;
    throw failure('MembershipUnclear', `etcd on ${name} ${problem}`);
  });
  return [...new Map(lists.flat().map((member) => [member.id, member])).values()];
}

function tokenId({ runId }: JoinParameters): string {
  return hash('sha256', runId).slice(0, 6);
}

async function changeToken(
  { transport, signal }: NodeAccess,
  params: JoinParameters,
  how: 'create' | 'delete',
  input = '',
): Promise<void> {
  const {
    executor: { node },
    runId,
  } = params;
  await transport.run({
    node,
    script: 'join-token.sh',
    runId,
    args: [node, how, tokenId(params)],
    input,
    signal,
  });
}
