import { overrideTargets, watchdogId } from '../../../domain/overrides/override.ts';
import type { OverrideState } from '../../../domain/overrides/state.ts';
import { nodeRunId } from '../../../domain/run/run.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { messageOf } from '../../../domain/text.ts';
import { poll } from '../../../lib/wait.ts';
import { followUpStateQuery, overrideStateQuery, releasedSignal } from '../../../workflows/messages.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import type { Engine } from './engine.ts';
import type { Rescue } from './rescue-context.ts';

/** At a site, watchdogs outlive their run. Here they stop with the command, so each is either finished or reported. */

const REVERT_MS = 20_000;
const REJOIN_MS = 10 * 60_000;

async function isGuardOpen({ cluster, state }: Rescue, { gateway }: Engine): Promise<boolean> {
  for (const runId of state.record.approved)
    if (await gateway.isOpen(guardWorkflowId(cluster.name, nodeRunId(runId)))) return true;
  return false;
}

/** If a master that missed a restore is back, lets OldMemberGuard add it. Returns whether it has waited. */
export async function awaitReturnedMasters(rescue: Rescue, engine: Engine): Promise<boolean> {
  const { context, cluster, options } = rescue;
  const areAllBack = Object.keys(cluster.masters).every((name) =>
    cluster.session.responding().includes(name),
  );
  if (options.dryRun || !areAllBack || !(await isGuardOpen(rescue, engine))) return false;
  await showWaiting(context, 'Waiting for the masters that missed the restore to join', () =>
    poll(async () => !(await isGuardOpen(rescue, engine)), {
      everyMs: 2000,
      timeoutMs: REJOIN_MS,
      signal: context.io.signal,
    }),
  );
  return true;
}

/** Reverts a temporary override, and records what else is left. Also runs after Ctrl-C. */
export async function settleWatchdogs(rescue: Rescue, engine: Engine): Promise<void> {
  const { state, advice, unattended } = rescue;
  const again = `\`${advice.command}\``;
  try {
    await engine.client.withDeadline(Date.now() + 2 * REVERT_MS, async () => {
      const [override, isGuarding] = [
        await revertOverride(rescue, engine),
        await isGuardOpen(rescue, engine),
      ];
      if (override !== undefined)
        unattended.push(
          `A temporary override could not be reverted: ${override}. Run ${again} again, or see \`cpr explain lease\`.`,
        );
      if (isGuarding)
        unattended.push(
          `OldMemberGuard will not run, so nothing fences the old etcd data on the masters that missed the restore. Start them one at a time, and run ${again} after each.`,
        );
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

/** Returns the effect of an override that is still set. Its step fails when the run resumes, and can be retried. */
async function revertOverride(
  { context, cluster }: Rescue,
  { gateway, client }: Engine,
): Promise<string | undefined> {
  const id = watchdogId(cluster.name);
  if (!(await gateway.isOpen(id))) return undefined;
  const watchdog = client.workflow.getHandle(id);
  // It may have just finished.
  await watchdog.signal(releasedSignal).catch(() => {});
  const last = await showWaiting(context, 'Reverting the temporary override', () =>
    poll(() => watchdog.query(overrideStateQuery), { until: isReverted, everyMs: 300, timeoutMs: REVERT_MS }),
  );
  return isReverted(last) && !last.end?.keyRemains ? undefined : overrideTargets[last.target].meaning;
}

function isReverted({ phase }: OverrideState): boolean {
  return phase === 'over' || phase === 'looking-again';
}

async function describeFollowUps({ client }: Engine, again: string): Promise<string[]> {
  const sentences: string[] = [];
  const query = "WorkflowType = 'KubeletFollowUp' AND ExecutionStatus = 'Running'";
  for await (const { workflowId } of client.workflow.list({ query })) {
    const { node, lent } = await client.workflow.getHandle(workflowId).query(followUpStateQuery);
    sentences.push(
      lent
        ? `KubeletFollowUp will not run, and the kubelet on ${node} still has cluster-admin. Run ${again} to remove it.`
        : `KubeletFollowUp will not run, so nothing checks that the kubelet on ${node} rotates its new certificate.`,
    );
  }
  return sentences;
}
