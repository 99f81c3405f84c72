import { getClient } from '@temporalio/activity';
import { WorkflowNotFoundError } from '@temporalio/common';
import { hostsOf } from '../../domain/cluster/etcd/addresses.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  guardWorkflowId,
  masterReplacedSignalName,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import type { ReplacementParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { poll } from '../../lib/wait.ts';
import { runScript } from '../cluster/etcd/run-script.ts';
import { accessTo, resultOf } from '../cluster/new-machine/access.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import { isFailure, isHostKeyRejected } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { approvedOnly } from '../connections/node/transport.ts';
import { removeMember } from '../etcd-recovery/change-member.ts';

const WATCH_MS = 30 * 60_000;

export async function removeMaster(
  access: ClusterAccess,
  params: ReplacementParameters,
): Promise<ActivityResult> {
  const { target, old, executor, runId } = params;
  const { sentence } = await removeMember(access, params);
  await runScript(access, executor.node, ['delete-node.sh', target.node, old.uid ?? 'none'], 60_000, runId);
  await releaseFromGuards(access.cluster.name, target.node);
  return { changed: true, sentence: `${sentence}; its Node is deleted` };
}

/** After a restore, OldMemberGuard would otherwise take the new machine for the old one. */
export async function releaseFromGuards(cluster: string, node: string): Promise<void> {
  const { workflow } = getClient();
  const query = "WorkflowType = 'OldMemberGuard' AND ExecutionStatus = 'Running'";
  for await (const { workflowId } of workflow.list({ query })) {
    if (!workflowId.startsWith(guardWorkflowId(cluster, ''))) continue;
    await workflow
      .getHandle(workflowId)
      .signal(masterReplacedSignalName, node)
      .catch((error: unknown) => {
        if (!(error instanceof WorkflowNotFoundError)) throw error;
      });
  }
}

/** Watches the old address for a while. `reassigned`: another machine has it, so the old one cannot use it. */
export function awaitOldMachine(
  registry: ClusterRegistry,
  access: ClusterAccess,
  { target, old }: ReplacementParameters,
): Promise<'absent' | 'returned' | 'reassigned'> {
  const own = accessTo(registry, access, target.node, old.entry);
  const check = () =>
    runScript(own, target.node, ['probe-ports.sh'], 20_000).then(
      () => 'returned' as const,
      (error: unknown) => (isHostKeyRejected(error) ? ('reassigned' as const) : ('absent' as const)),
    );
  return poll(check, {
    until: (state) => state !== 'absent',
    everyMs: 2000,
    timeoutMs: WATCH_MS,
    signal: access.signal,
  });
}

/** Anyone with access to Temporal can start the guard, so the script itself checks that the machine is not a member. */
export async function fenceOldMachine(
  registry: ClusterRegistry,
  access: ClusterAccess,
  params: ReplacementParameters,
): Promise<ActivityResult> {
  const { target, old, survivors, scripts, runId } = params;
  const own = accessTo(registry, access, target.node, old.entry);
  const hosts = [
    ...survivors.flatMap(({ peerUrls }) => hostsOf(peerUrls)),
    ...Object.values(access.cluster.masters).map(({ address }) => address),
  ]
    .filter((host) => host !== old.entry.address)
    .map((host) => (host.includes(':') ? `[${host}]` : host));
  try {
    const approved = { ...own, transport: approvedOnly(own.transport, scripts) };
    return resultOf(
      target.node,
      await runScript(approved, target.node, ['fence-master.sh', ...new Set(hosts)], 180_000, runId),
    );
  } catch (error) {
    if (!isFailure(error, 'PreconditionFailed')) throw error;
    return { changed: false, sentence: `Left unchanged: ${(error as Error).message}` };
  }
}
