import { etcdScripts } from '../../domain/cluster/etcd/names.ts';
import { joinMember } from '../cluster/etcd/join-member.ts';
import { parseMembers } from '../cluster/etcd/parse/etcdctl.ts';
import { failure } from '../common/failure.ts';
import { requireValue } from '../connections/node/script-values.ts';
import { type Admission, inspectMember, type RestoreContext, runOn } from './context.ts';

/** Adds these fenced masters to the restored cluster, where no operator does. etcd accepts one learner at a time. */
export async function addMembers(context: RestoreContext, nodes: string[]): Promise<Admission> {
  const { first, runId } = context.pins;
  // This call only lists the members. The script refuses unless this run restored the member that it queries.
  const listed = await runOn(context, first, ['promote-learner.sh', 0, 'nobody'], 2);
  const { self, members } = parseMembers(requireValue(listed, 'members'));
  for (const node of nodes) {
    const peerUrl = await peerUrlOn(context, node);
    const isVoter = members.some(({ peerUrls, learner }) => peerUrls.includes(peerUrl) && !learner);
    // An earlier attempt may have been killed between the promotion and the restart of the API server.
    if (isVoter) await restartApiServer(context, node);
    else await joinMember(context, { runId, clusterId: self.clusterId, through: first, node, peerUrl });
  }
  return { waiting: [] };
}

/** At most once per run. */
export async function restartApiServer(context: RestoreContext, node: string): Promise<void> {
  await runOn(context, node, [etcdScripts.join, 'finish']);
}

/**
 * Returns the peer URL from the plan. If the master was unreachable during planning, the URL is read from the master.
 */
async function peerUrlOn(context: RestoreContext, node: string): Promise<string> {
  const peerUrl = context.pins.peerUrls?.[node] ?? (await inspectMember(context, node)).peerUrl;
  if (peerUrl === undefined)
    throw failure('PreconditionFailed', `${node} has no etcd manifest with a peer URL`);
  return peerUrl;
}
