import type { EtcdActs } from '../../../domain/etcd-recovery/acts.ts';
import { membershipOf } from '../../../domain/etcd-recovery/before-change.ts';
import type { EtcdPins } from '../../../domain/etcd-recovery/plan/pins.ts';
import type { ActResult } from '../../../domain/run/acts.ts';
import type { NodeLane } from '../../connections/node/lane.ts';
import { failure } from '../../failure.ts';
import { reportWaiting } from '../../heartbeat.ts';
import { readAllMembers } from '../observe/read-members.ts';

/** The kubelet may take half a minute to notice and etcd half a minute to end; a busy node takes longer. */
const QUARANTINE_MS = 330_000;

/** Moves the data of the target's member aside. It stays there after the run, and the report names the place. */
export async function quarantineEtcd(
  lane: NodeLane,
  { target: { node }, runId }: EtcdPins,
  signal: AbortSignal,
): ReturnType<EtcdActs['quarantineEtcd']> {
  const script = 'quarantine-etcd.sh';
  reportWaiting([`the etcd pod on ${node} is stopping`]);
  const said = await lane.run({ node, script, runId, args: [node], timeoutMs: QUARANTINE_MS, signal });
  const directory = said['directory'] ?? '';
  const changed = said['changed'] === 'yes';
  if (said['data'] !== 'moved') {
    return { changed, directory, sentence: `etcd on ${node} had no data to move aside` };
  }
  const sentence = `the data of etcd on ${node} ${changed ? 'was moved' : 'had been moved already'} to ${directory}, and stays there until somebody removes it`;
  return { changed, directory, sentence };
}

/**
 * Puts the data back if every survivor still lists the member as it was. Data of a removed member must never come back:
 * then only the manifest is restored, without which the operator's next member could not start, and this throws
 * `MemberRemoved`. Throws `MembershipUnclear` when a survivor does not answer.
 */
export async function restoreEtcd(lane: NodeLane, pins: EtcdPins, signal: AbortSignal): Promise<ActResult> {
  const { target, runId } = pins;
  const { node } = target;
  const membership = membershipOf(await readAllMembers(lane, pins, signal), pins);
  if (membership !== 'listed' && membership !== 'removed') {
    throw failure(
      'MembershipUnclear',
      `member ${target.member?.id ?? ''} of ${node} is ${membership}: nothing is put back`,
    );
  }
  const script = 'restore-etcd.sh';
  const what = membership === 'removed' ? 'manifest' : 'all';
  const args = [node, what];
  const { changed, why = '' } = await lane.run({
    node,
    script,
    runId,
    args,
    timeoutMs: QUARANTINE_MS,
    signal,
  });
  if (membership === 'removed')
    throw failure('MemberRemoved', `the member of ${node} was removed, so its data is not put back; ${why}`);
  return { changed: changed === 'yes', sentence: `${node}: ${why}` };
}
