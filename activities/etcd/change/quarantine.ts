import type { ActivityResult } from '../../../domain/run/activities.ts';
import { membershipOf } from '../../../domain/runbooks/etcd-recovery/before-change.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { failure } from '../../failure.ts';
import { reportWaiting } from '../../heartbeat.ts';
import { readAllMembers } from '../observe/read-members.ts';
import { type NodeAccess, runScript } from '../run-script.ts';

/** The kubelet can take 30 s to notice and etcd another 30 s to stop, or longer on a busy node. */
const QUARANTINE_MS = 330_000;

/** Moves the target member's data to quarantine. The data stays there after the run, and the report gives the path. */
export async function quarantineEtcd(
  access: NodeAccess,
  { target: { node }, runId }: EtcdParameters,
): Promise<ActivityResult & { directory: string }> {
  reportWaiting([`the etcd pod on ${node} is stopping`]);
  const values = await runScript(access, node, ['quarantine-etcd.sh'], QUARANTINE_MS, runId);
  const directory = values['directory'] ?? '';
  const changed = values['changed'] === 'yes';
  if (values['data'] !== 'moved') {
    return { changed, directory, sentence: `etcd on ${node} had no data to quarantine` };
  }
  const sentence = `the etcd data on ${node} ${changed ? 'was moved' : 'was already moved'} to ${directory} and stays there until it is deleted manually`;
  return { changed, directory, sentence };
}

/**
 * Restores the data if every surviving member still lists the member unchanged. A removed member's data must never be
 * restored: in that case this restores only the manifest, which the operator's replacement member needs, and throws
 * `MemberRemoved`. Throws `MembershipUnclear` if a surviving member does not respond.
 */
export async function restoreEtcd(access: NodeAccess, pins: EtcdParameters): Promise<ActivityResult> {
  const { target, runId } = pins;
  const { node } = target;
  const membership = membershipOf(await readAllMembers(access, pins), pins);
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
