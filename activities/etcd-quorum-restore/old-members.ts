import { quarantineDirectory, vendorRestoreWarning } from '../../domain/cluster/etcd/quarantine.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { listOf } from '../../domain/text.ts';
import { sleep } from '../../lib/wait.ts';
import { failure } from '../common/failure.ts';
import { inspectMember, type RestoreContext, runOn } from './context.ts';

const POLL_MS = 3000;

/**
 * Waits up to `forMs` until the restored cluster has started and one of `nodes` responds. `over`: why there is
 * nothing left to fence.
 */
export async function awaitOldMembers(
  context: RestoreContext,
  nodes: string[],
  forMs: number,
): Promise<{ back: string[]; over?: string }> {
  const { cluster, pins: params, signal } = context;
  const listed = nodes.filter((node) => Object.hasOwn(cluster.masters, node));
  if (listed.length === 0) return { back: [], over: `The inventory no longer lists ${listOf(nodes)}.` };
  const deadline = Date.now() + forMs;
  let run = 'open';
  do {
    if (run === 'open') ({ run } = await inspectMember(context, params.first));
    if (run === 'aborted') return { back: [], over: 'The run was aborted before it restored anything.' };
    const results =
      run === 'started' ? await Promise.allSettled(listed.map((node) => inspectMember(context, node))) : [];
    const back = listed.filter((_, at) => results[at]?.status === 'fulfilled');
    if (back.length > 0) return { back };
    await sleep(POLL_MS, signal);
  } while (Date.now() < deadline);
  return { back: [] };
}

/**
 * Anyone with access to Temporal can start OldMemberGuard, so this acts only if the restored master itself confirms an
 * approved run.
 */
export async function fenceOldMember(context: RestoreContext, node: string): Promise<ActivityResult> {
  const { first, runId } = context.pins;
  const restored = await inspectMember(context, first);
  const clusterId = restored.answer?.hasLeader && restored.answer.clusterId;
  if (restored.run !== 'started' || !clusterId)
    throw failure('OutcomeUnknown', `no cluster restored by run ${runId} is serving on ${first}`);
  const {
    changed,
    data,
    directory = quarantineDirectory(context.pins, node),
  } = await runOn(context, node, ['fence-etcd.sh', 0, clusterId]);
  const found = data === 'moved' ? `its old data is in ${directory}` : 'it has no old data in place';
  const warning = data === 'moved' ? vendorRestoreWarning(directory, context.pins) : '';
  return { changed: changed === 'yes', sentence: `${node} is back; ${found}.${warning}` };
}
