import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { type MemberParameters, survivorsIn } from '../../domain/run/etcd/parameters.ts';
import {
  isSame,
  type Membership,
  membershipOf,
  type MembersSeen,
} from '../../domain/runbooks/etcd-recovery/before-change.ts';
import { poll } from '../../lib/wait.ts';
import { readAllMembers } from '../cluster/etcd/observe/read-members.ts';
import { type Command, type NodeAccess, runScript } from '../cluster/etcd/run-script.ts';
import { failure, isFailure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';

/** A follower may lag briefly. */
const MAX_READS = 5;
const PAUSE_MS = 1000;
const CHANGE_MS = 60_000;

/** The kubelet can take 30 s to notice and etcd another 30 s to stop, or longer on a busy node. */
const QUARANTINE_MS = 330_000;

/** Removes only the approved member, and returns once no surviving member lists it. */
export async function removeMember(access: NodeAccess, params: MemberParameters): Promise<ActivityResult> {
  const { member, node } = params.target;
  if (!member) return { changed: false, sentence: `${node} had no member, so there is nothing to remove` };
  const from = member.peerUrls;
  const changed = await change(access, params, { how: 'remove', from, to: [], wanted: 'removed' });
  const listed = `${survivorsIn(params, ' and ')} no longer list it`;
  const sentence = changed
    ? `removed member ${member.id} of ${node} through ${params.executor.node}: ${listed}`
    : `member ${member.id} of ${node} was already removed: ${listed}`;
  return { changed, sentence };
}

/** Sets the approved member's peer URLs to `to`: either the planned URL or, for a rollback, the original URLs. */
export async function updateMember(
  access: NodeAccess,
  params: MemberParameters,
  to: string[],
): Promise<ActivityResult> {
  const { member, newPeerUrl } = params.target;
  const planned = newPeerUrl === undefined ? [] : [newPeerUrl];
  const forward = isSame(to, planned);
  if (!member || planned.length === 0 || to.length === 0 || !(forward || isSame(to, member.peerUrls)))
    throw failure('PreconditionFailed', `${to.join(', ')} is not a peer URL in the plan`);
  const from = forward ? member.peerUrls : planned;
  const wanted = forward ? 'updated' : 'listed';
  const how = forward ? 'update' : 'restore';
  const changed = await change(access, params, { how, from, to, wanted });
  const has = changed ? 'now has' : 'already has';
  const result = `member ${member.id} of ${params.target.node} ${has} the peer URL ${to.join(', ')}`;
  const sentence = `${result}: confirmed by ${survivorsIn(params, ' and ')}`;
  return { changed, sentence };
}

interface Change {
  how: 'remove' | 'update' | 'restore';
  from: string[];
  to: string[];
  wanted: Membership;
}

/**
 * The script rechecks the ID and peer URL immediately before the change. All surviving members are then queried
 * regardless of the script's result: a removal whose response was lost must be neither repeated nor assumed.
 */
async function change(
  access: NodeAccess,
  params: MemberParameters,
  { how, from, to, wanted }: Change,
): Promise<boolean> {
  const { executor, target, clusterId, runId } = params;
  const id = target.member?.id ?? '';
  if (executor.node === target.node || executor.memberId === id)
    throw failure('PreconditionFailed', 'a member must not change itself');
  const ids = [decimalId(clusterId), decimalId(executor.memberId), how, decimalId(id)];
  const command: Command = ['change-member.sh', ...ids, from.join(','), to.join(',')];
  const outcome = await runScript(access, executor.node, command, CHANGE_MS, runId).then(
    (values) => ({ changed: values['changed'] === 'yes' }),
    (error: unknown) => ({ error }),
  );
  access.signal.throwIfAborted();
  if ('error' in outcome && isFailure(outcome.error, 'PreconditionFailed')) throw outcome.error;
  const seen = await poll(() => readAllMembers(access, params), {
    until: (members) => membershipOf(members, params) === wanted,
    onWait: () => reportWaiting([`until every healthy member reports the member as ${wanted}`]),
    maxTries: MAX_READS,
    everyMs: PAUSE_MS,
    signal: access.signal,
  });
  const membership = membershipOf(seen, params);
  if (membership === wanted) return 'error' in outcome || outcome.changed;
  if (membership === 'unclear') throw membershipUnclearError(id, seen);
  // All surviving members list the member unchanged, so the next attempt can safely retry.
  if ('error' in outcome) throw outcome.error;
  throw membershipUnclearError(id, seen);
}

function membershipUnclearError(id: string, seen: MembersSeen[]): Error {
  const reports = seen.map(({ name, view: { members } }) => {
    if (!members.known) return `${name} does not respond (${redact(members.why)})`;
    const member = members.value.find((one) => one.id === id);
    return member ? `${name} lists it at ${member.peerUrls.join(', ')}` : `${name} no longer lists it`;
  });
  return failure(
    'MembershipUnclear',
    `could not determine whether member ${id} was changed: ${reports.join('; ')}`,
  );
}

/** Moves the target member's data to quarantine. The data stays there after the run, and the report gives the path. */
export async function quarantineEtcd(
  access: NodeAccess,
  { target: { node }, runId }: MemberParameters,
): Promise<ActivityResult & { directory: string }> {
  reportWaiting([`for the etcd pod on ${node} to stop`]);
  const values = await runScript(access, node, ['quarantine-etcd.sh'], QUARANTINE_MS, runId);
  const directory = values['directory'] ?? '';
  const changed = values['changed'] === 'yes';
  if (values['data'] !== 'moved') {
    return { changed, directory, sentence: `etcd on ${node} had no data to quarantine` };
  }
  const moved = changed ? 'was moved' : 'was already moved';
  const sentence = `the etcd data on ${node} ${moved} to ${directory} and stays there until it is deleted manually`;
  return { changed, directory, sentence };
}

/**
 * Restores the data if every surviving member still lists the member unchanged. A removed member's data must never be
 * restored: in that case this restores only the manifest, which the operator's replacement member needs, and throws
 * `MemberRemoved`. Throws `MembershipUnclear` if a surviving member does not respond.
 */
export async function restoreEtcd(access: NodeAccess, params: MemberParameters): Promise<ActivityResult> {
  const { target, runId } = params;
  const { node } = target;
  const membership = membershipOf(await readAllMembers(access, params), params);
  if (membership !== 'listed' && membership !== 'removed') {
    throw failure(
      'MembershipUnclear',
      `member ${target.member?.id ?? ''} of ${node} is ${membership}: nothing was restored`,
    );
  }
  const what = membership === 'removed' ? 'manifest' : 'all';
  const values = await runScript(access, node, ['restore-etcd.sh', what], QUARANTINE_MS, runId);
  const { changed, why = '' } = values;
  if (membership === 'removed')
    throw failure('MemberRemoved', `the member of ${node} was removed, so its data was not restored; ${why}`);
  return { changed: changed === 'yes', sentence: `${node}: ${why}` };
}
