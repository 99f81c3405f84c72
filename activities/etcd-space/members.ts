import type { EtcdSpacePins } from '../../domain/etcd-space/pins.ts';
import { listOf } from '../../domain/text.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { pause, reportWaiting } from '../heartbeat.ts';
import { measureMember, type MemberMeasured } from './measure.ts';

/** For eight gigabytes on a slow disk. */
const DEFRAGMENTED_MS = 15 * 60_000;
const POLL_MS = 2000;

/**
 * Measures every member of the plan once nobody defragments any of them: a run whose worker died may have begun with one, or etcd's
 * operator. Throws while one of them does not answer a linearizable read on its own master, or is not the member that was approved.
 */
export async function membersAtRest(reach: Reach, pins: EtcdSpacePins): Promise<MemberMeasured[]> {
  const deadline = Date.now() + DEFRAGMENTED_MS;
  for (;;) {
    const members = await Promise.all(pins.members.map(({ node }) => measureMember(reach, node)));
    refuseUnrestarted(members);
    const busy = members.filter(({ isDefragmenting }) => isDefragmenting).map(({ node }) => node);
    if (busy.length === 0) {
      for (const member of members) requireAnswer(member, pins);
      return members;
    }
    if (Date.now() > deadline)
      throw failure('OutcomeUnknown', `etcd on ${listOf(busy)} is still being defragmented`);
    reportWaiting([`etcd on ${listOf(busy)} is still being defragmented`]);
    await pause(POLL_MS, reach.signal);
  }
}

function refuseUnrestarted(members: MemberMeasured[]): void {
  const one = members.find(({ mustRestart }) => mustRestart);
  if (!one) return;
  const because = `a defragmentation of etcd ${one.release} on ${one.node} has failed, and 3.5 can end at its next write after that`;
  throw failure('PreconditionFailed', `${because}: restart that member before anything else is written`);
}

function requireAnswer({ node, answer }: MemberMeasured, { clusterId, members }: EtcdSpacePins): void {
  if (!answer) throw failure('OutcomeUnknown', `etcd on ${node} answers no linearizable read`);
  const approved = members.find((member) => member.node === node)?.memberId;
  if (answer.clusterId === clusterId && answer.memberId === approved) return;
  const is = `member ${answer.memberId} of cluster ${answer.clusterId}`;
  throw failure('PreconditionFailed', `etcd on ${node} is ${is}, not ${approved} of ${clusterId}`);
}
