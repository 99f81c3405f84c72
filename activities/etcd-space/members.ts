import { decimalId } from '../../domain/cluster/etcd/member-id.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { listOf } from '../../domain/text.ts';
import { poll } from '../../lib/wait.ts';
import { type Command, runScript } from '../cluster/etcd/run-script.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { Values } from '../connections/node/script-values.ts';
import { measureMember, type MemberMeasurement } from './measure.ts';

/** Enough for 8 GB on a slow disk. */
const DEFRAGMENTED_MS = 15 * 60_000;
const POLL_MS = 2000;

/**
 * Measures every member in the plan once no defragmentation is in progress (the etcd operator, or a run whose worker
 * died, may have started one). Throws if a member fails a linearizable read on its own master or is not the approved
 * member.
 */
export async function measureIdleMembers(
  access: ClusterAccess,
  params: EtcdSpaceParameters,
): Promise<MemberMeasurement[]> {
  const measure = async () => {
    const members = await Promise.all(params.members.map(({ node }) => measureMember(access, node, 'usage')));
    refuseIfRestartNeeded(members);
    const busy = members.filter(({ isDefragmenting }) => isDefragmenting).map(({ node }) => node);
    return { members, unmet: busy.length > 0 ? `etcd on ${listOf(busy)} is still being defragmented` : '' };
  };
  const last = await poll(measure, {
    until: ({ unmet }) => unmet === '',
    onWait: ({ unmet }) => reportWaiting([`for etcd to be idle (now: ${unmet})`]),
    timeoutMs: DEFRAGMENTED_MS,
    everyMs: POLL_MS,
    signal: access.signal,
  });
  if (last.unmet !== '') throw failure('OutcomeUnknown', last.unmet);
  for (const member of last.members) requireApprovedMember(member, params);
  return last.members;
}

function refuseIfRestartNeeded(members: MemberMeasurement[]): void {
  const one = members.find(({ mustRestart }) => mustRestart);
  if (!one) return;
  const because = `defragmentation of etcd ${one.release} on ${one.node} failed, after which etcd 3.5 can crash on its next write`;
  throw failure('PreconditionFailed', `${because}: restart that member before anything else is written`);
}

function requireApprovedMember(
  { node, answer }: MemberMeasurement,
  { clusterId, members }: EtcdSpaceParameters,
): void {
  if (!answer) throw failure('OutcomeUnknown', `etcd on ${node} does not respond to a linearizable read`);
  const approved = members.find((member) => member.node === node)?.memberId;
  if (answer.clusterId === clusterId && answer.memberId === approved) return;
  const is = `member ${answer.memberId} of cluster ${answer.clusterId}`;
  throw failure('PreconditionFailed', `etcd on ${node} is ${is}, not ${approved} of ${clusterId}`);
}

/** Passes the approved cluster and member IDs, which the script checks before it changes anything. */
export function callMember(
  access: ClusterAccess,
  { members, clusterId, runId }: EtcdSpaceParameters,
  node: string,
  [script, ...args]: Command,
  timeoutMs: number,
): Promise<Values> {
  const memberId = members.find((member) => member.node === node)?.memberId;
  if (memberId === undefined) throw failure('PreconditionFailed', `the plan has no member on ${node}`);
  const ids = [decimalId(clusterId), decimalId(memberId)];
  return runScript(access, node, [script, ...ids, ...args], timeoutMs, runId);
}
