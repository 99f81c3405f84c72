import type { RunState } from '../../../domain/run/run.ts';
import { failure } from '../../failure.ts';
import type { RunRef } from '../../gateway.ts';
import type { HeldLock } from '../../rescue/lock.ts';
import { printNote } from '../../terminal/output.ts';
import { claimedName } from '../../user-name.ts';
import { type Engine, withEngine } from './engine.ts';
import { followRun } from './follow-run.ts';
import { findNextRepair, type Repair } from './next-repair.ts';
import { hasFaultEnded, type Rescue } from './rescue-context.ts';
import { awaitReturnedMasters, discardGuardsIfAsked, settleWatchdogs } from './watchdogs.ts';

/**
 * How long a run that is still planning can be reused. After this time, its wait before planning may be about
 * to expire.
 */
const REUSE_MS = 10 * 60_000;

/**
 * Resumes an interrupted repair, or starts with `first`. Then runs further repairs until one does not succeed
 * or no runbook applies.
 */
export function repairCluster(
  rescue: Rescue,
  lock: HeldLock,
  stop: AbortController,
  first: Repair | undefined,
): Promise<void> {
  return withEngine(rescue, lock, stop, async (engine) => {
    try {
      if (rescue.state.record.isRepairing && !hasSucceeded(await resume(rescue, engine))) return;
      await terminateAbandonedRun(rescue, engine);
      await discardGuardsIfAsked(rescue, engine);
      for (
        let repair = first ?? (await findNext(rescue, engine));
        repair;
        repair = await findNext(rescue, engine)
      ) {
        const last = await followRun(rescue, engine, await openRun(rescue, engine, repair));
        if (!hasSucceeded(last) && !hasFaultEnded(rescue)) return;
      }
    } finally {
      // The watchdogs must revert their overrides even if an abort could not be sent.
      engine.allowChanges();
      await settleWatchdogs(rescue, engine);
    }
  });
}

function hasSucceeded({ outcome }: RunState): boolean {
  return outcome !== undefined && ['healed', 'owed', 'resolved'].includes(outcome.status);
}

async function findNext(rescue: Rescue, engine: Engine): Promise<Repair | undefined> {
  const repair = await findNextRepair(rescue);
  // Run other repairs before waiting for a master that has returned, because its etcd member can join only
  // after its kubelet is repaired.
  if (repair && !repair.runbook.startsWith('Etcd')) return repair;
  return (await awaitReturnedMasters(rescue, engine)) ? findNextRepair(rescue, true) : repair;
}

async function resume(rescue: Rescue, engine: Engine): Promise<RunState> {
  const { context, cluster, state } = rescue;
  const run = await engine.gateway.runWithId(cluster.name, state.record.approved.at(-1) ?? '');
  if (!run)
    throw failure('RescueFailed', {
      what: `The interrupted repair is missing from the database in ${state.directory}.`,
      next: 'Add `--resolve discard` to diagnose the cluster again.',
    });
  printNote(context, `Resuming ${run.runbook}.\n`);
  return followRun(rescue, engine, run);
}

/**
 * Terminates an open run that was discarded or taken over. While that run is open, its watchdog keeps any
 * temporary override in place.
 */
async function terminateAbandonedRun({ cluster, state }: Rescue, { gateway, client }: Engine): Promise<void> {
  const run = await gateway.newestRun(cluster.name);
  if (run?.status !== 'RUNNING' || run.runId === state.record.planned?.runId) return;
  await client.workflow
    .getHandle(run.workflowId, run.runId)
    .terminate('cpr rescue will not continue this run');
}

/**
 * Identifies a request, so that a later command can reuse its run. The key omits a node that the diagnosis
 * chose, because a later diagnosis may name a node that the run has already found by itself.
 */
export function requestKey({ options, cluster }: Rescue, repair: Repair): string {
  return JSON.stringify([
    repair.runbook,
    options.replace ?? options.node,
    repair.replace ?? repair.restore ?? repair.differences ?? repair.blamed,
    repair.breakGlass,
    Object.keys(cluster.masters),
  ]);
}

/**
 * Starts a run, or reuses the open run of an earlier dry run or unconfirmed plan. A reused run keeps its
 * digest and does not repeat its wait before planning.
 */
async function openRun(rescue: Rescue, engine: Engine, repair: Repair): Promise<RunRef> {
  const { context, cluster, state } = rescue;
  const { gateway } = engine;
  const { runbook, fault, blamed: _, ...choices } = repair;
  if (fault !== undefined) rescue.attempted.add(fault);
  const { planned } = state.record;
  const request = requestKey(rescue, repair);
  const open = await gateway.newestRun(cluster.name);
  if (open?.status === 'RUNNING' && open.runId === planned?.runId && request === planned.request) {
    const { phase, gate } = await gateway.state(open);
    const until =
      phase === 'waiting-for-approval' && gate
        ? Date.parse(gate.deadline)
        : open.startedAt.getTime() + REUSE_MS;
    if (context.io.now() < until) return open;
  }
  await state.update({ planned: undefined });
  await terminateAbandonedRun(rescue, engine);
  const run = await gateway.startRecovery(
    { ...choices, cluster: cluster.name, requester: claimedName(context), origin: 'cli' },
    runbook,
  );
  await state.update({ planned: { runId: run.runId, request } });
  return run;
}
