import type { WorkflowHandle } from '@temporalio/client';
import { overrideTargets, watchdogId } from '../../../domain/overrides/override.ts';
import type { OverrideState } from '../../../domain/overrides/state.ts';
import { nodeRunId } from '../../../domain/run/run.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { listOf, messageOf } from '../../../domain/text.ts';
import { poll } from '../../../lib/wait.ts';
import {
  followUpStateQuery,
  guardStateQuery,
  overrideStateQuery,
  releasedSignal,
} from '../../../workflows/messages.ts';
import { wrap } from '../../render/text.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import type { Engine } from './engine.ts';
import type { Rescue } from './rescue-context.ts';

/**
 * With a permanent worker, watchdogs keep running after their run ends. In a rescue they stop when the
 * command exits, so each one must either finish first or be reported to the user.
 */

const REVERT_MS = 20_000;
const REJOIN_MS = 10 * 60_000;

async function openGuards(
  { cluster, state }: Rescue,
  { gateway, client }: Engine,
): Promise<WorkflowHandle[]> {
  const guards: WorkflowHandle[] = [];
  for (const id of state.record.approved.map((runId) => guardWorkflowId(cluster.name, nodeRunId(runId))))
    if (await gateway.isOpen(id)) guards.push(client.workflow.getHandle(id));
  return guards;
}

/** The masters that missed a restore and have not rejoined. */
async function guardedMasters(rescue: Rescue, engine: Engine): Promise<Record<'unfenced' | 'all', string[]>> {
  const states = await Promise.all(
    (await openGuards(rescue, engine)).map((guard) => guard.query(guardStateQuery)),
  );
  const unfenced = states.flatMap(({ silent }) => silent);
  return { unfenced, all: [...unfenced, ...states.flatMap(({ fenced }) => fenced)] };
}

/**
 * If a master that missed a restore is reachable again, waits for OldMemberGuard to fence it and add it to
 * etcd. Returns whether it waited.
 */
export async function awaitReturnedMasters(rescue: Rescue, engine: Engine): Promise<boolean> {
  const { context, cluster, options } = rescue;
  const returned = async () =>
    (await guardedMasters(rescue, engine)).all.filter((name) => cluster.session.responding().includes(name));
  const names = options.dryRun ? [] : await returned();
  if (names.length === 0) return false;
  await showWaiting(context, `Waiting for ${listOf(names)} to rejoin etcd`, () =>
    poll(returned, {
      until: ({ length }) => length === 0,
      everyMs: 2000,
      timeoutMs: REJOIN_MS,
      signal: context.io.signal,
    }),
  );
  return true;
}

/** With `--resolve discard`, terminates each OldMemberGuard. This is for masters that will never return. */
export async function discardGuardsIfAsked(rescue: Rescue, engine: Engine): Promise<void> {
  if (rescue.options.resolve !== 'discard') return;
  delete rescue.options.resolve;
  for (const guard of await openGuards(rescue, engine)) await guard.terminate('discarded in cpr rescue');
}

function describeGuard({ unfenced, all }: Record<'unfenced' | 'all', string[]>, again: string): string {
  if (unfenced.length === 0)
    return `OldMemberGuard will not run. To add ${listOf(all)} to etcd, run ${again} again.`;
  return `OldMemberGuard will not run, and the old etcd data on ${listOf(unfenced)} is not fenced. Start only one such master, and run ${again} until this message no longer names it: two of them would form a second cluster. If none will return, add \`--resolve discard\`.`;
}

/** Reverts a temporary override, and records what else is left. Also runs after Ctrl-C. */
export async function settleWatchdogs(rescue: Rescue, engine: Engine): Promise<void> {
  const { state, advice, unattended } = rescue;
  const again = `\`${advice.command}\``;
  try {
    await engine.client.withDeadline(Date.now() + 2 * REVERT_MS, async () => {
      const [override, guarded] = [
        await revertOverride(rescue, engine),
        await guardedMasters(rescue, engine),
      ];
      if (override !== undefined)
        unattended.push(
          `A temporary override could not be reverted: ${override}. Run ${again} again, or see \`cpr explain lease\`.`,
        );
      const isGuarding = guarded.all.length > 0;
      if (isGuarding) unattended.push(describeGuard(guarded, again));
      unattended.push(...(await describeFollowUps(engine, again)));
      await state.update({ isWatching: isGuarding || override !== undefined });
    });
  } catch (error) {
    if (state.record.isWatching)
      unattended.push(
        `The watchdogs could not be checked (${messageOf(error)}), so a temporary override may still be set. Run ${again} again.`,
      );
  }
}

/**
 * Reverts a temporary override, and returns a description of its effect if it is still set. The step that
 * needed the override fails when the run resumes, and can be retried.
 */
async function revertOverride(
  { context, cluster }: Rescue,
  { gateway, client }: Engine,
): Promise<string | undefined> {
  const id = watchdogId(cluster.name);
  if (!(await gateway.isOpen(id))) return undefined;
  // Print the warning before reverting, because a second Ctrl-C exits immediately.
  printNote(
    context,
    wrap(
      'A temporary override is set. If it is not reverted now, it stays until you run this command again.',
    ),
  );
  const watchdog = client.workflow.getHandle(id);
  // Ignore errors, because the watchdog may have just finished.
  await watchdog.signal(releasedSignal).catch(() => {});
  const last = await showWaiting(context, 'Reverting the temporary override', () =>
    poll(() => watchdog.query(overrideStateQuery), { until: isReverted, everyMs: 300, timeoutMs: REVERT_MS }),
  );
  if (!isReverted(last) || last.end?.keyRemains) return overrideTargets[last.target].meaning;
  printNote(context, 'The temporary override was reverted.');
  return undefined;
}

function isReverted({ phase }: OverrideState): boolean {
  return phase === 'over' || phase === 'looking-again';
}

async function describeFollowUps({ client }: Engine, again: string): Promise<string[]> {
  const sentences: string[] = [];
  const query = "WorkflowType = 'KubeletFollowUp' AND ExecutionStatus = 'Running'";
  for await (const { workflowId } of client.workflow.list({ query })) {
    const { node, lent: hasAdmin } = await client.workflow.getHandle(workflowId).query(followUpStateQuery);
    sentences.push(
      hasAdmin
        ? `KubeletFollowUp will not run, and the kubelet on ${node} still has cluster-admin. Run ${again} to remove it.`
        : `KubeletFollowUp will not run, so nothing checks that the kubelet on ${node} rotates its new certificate.`,
    );
  }
  return sentences;
}
