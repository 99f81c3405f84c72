import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import {
  ApplicationFailure,
  CancellationScope,
  ChildWorkflowCancellationType,
  type ChildWorkflowHandle,
  condition,
  ParentClosePolicy,
  startChild,
  WorkflowIdReusePolicy,
  workflowInfo,
} from '@temporalio/workflow';
import { ifDefined } from '../../domain/if-defined.ts';
import {
  type ActiveTargetName,
  type Override,
  overrideTargets,
  watchdogId,
} from '../../domain/overrides/override.ts';
import type { OverrideEnd } from '../../domain/overrides/state.ts';
import { type Recheck, withRecheck } from '../../domain/run/recheck.ts';
import { isAborted, type Run } from '../engine/run.ts';
import { releasedSignal } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { startInBackground } from '../temporal/background-task.ts';
import { overrideActivities } from '../temporal/override-activities.ts';
import type { OverrideLease } from '../watchdogs/override-lease.ts';

type Watchdog = ChildWorkflowHandle<typeof OverrideLease>;

export interface OverrideOptions {
  target: ActiveTargetName;
  /** The override is reverted after this time at the latest. Maximum: one hour. */
  holdMs: number;
  /** How long to wait for the cluster's previous override to end. Defaults to one minute. */
  waitMs?: number;
  /** See `lookAgainMs` in the watchdog's input. */
  lookAgainMs?: number;
  /** The override is set only while this check is fresh. */
  recheck?: Recheck | undefined;
}

export interface OverrideResult<T> {
  /** The result of the work; absent if the run was aborted first. */
  done?: { value: T };
  end: OverrideEnd;
}

/**
 * Runs `work` under a temporary override. The watchdog starts before the setting is changed and reverts it however the
 * work ends, even if this run or its worker dies.
 *
 * Rethrows errors from `work`. Throws `LeaseOpen` if the cluster has another active override, `LeaseForeign` if
 * someone else set the key, and `LeaseOver` if the deadline passes.
 */
export async function withOverride<T>(
  run: Pick<Run, 'request' | 'stop'>,
  terms: OverrideOptions,
  work: () => Promise<T>,
): Promise<OverrideResult<T>> {
  const { cluster } = run.request;
  const { watchdog, lease } = await openWatchdog(run, terms);
  const worked = await attempt(run, { lease, recheck: terms.recheck }, work);
  const end = await CancellationScope.nonCancellable(() => revertOverride(watchdog, cluster, lease));
  if ('failed' in worked) throw worked.failed;
  if (end.keyRemains) throw overrideFailure('LeaseForeign', `${end.sentence}: ${end.evidence.join('; ')}`);
  return { ...worked, end };
}

/** Starts the watchdog before anything is changed, as a child that outlives its parent. */
async function openWatchdog(
  run: Pick<Run, 'request' | 'stop'>,
  { target, holdMs, waitMs = 60_000, lookAgainMs }: OverrideOptions,
): Promise<{ watchdog: Watchdog; lease: Override }> {
  const { cluster } = run.request;
  const { workflowId, runId } = workflowInfo();
  const owner = { workflow: workflowId, run: runId };
  const giveUpAt = Date.now() + waitMs;
  for (;;) {
    const deadline = new Date(Date.now() + holdMs).toISOString();
    const terms = { cluster, target, owner, deadline, ...ifDefined({ lookAgainMs }) };
    try {
      const watchdog = await startChild<typeof OverrideLease>('OverrideLease', {
        workflowId: watchdogId(cluster),
        args: [terms],
        parentClosePolicy: ParentClosePolicy.ABANDON,
        cancellationType: ChildWorkflowCancellationType.ABANDON,
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
        staticSummary: `Temporary override of ${target} on ${cluster}`,
        staticDetails: `Reverts ${overrideTargets[target].key} as soon as ${workflowId} ends, or at ${deadline} at the latest.`,
      });
      return { watchdog, lease: { target, id: watchdog.firstExecutionRunId, owner, deadline } };
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      if (Date.now() >= giveUpAt || isAborted(run))
        throw overrideFailure('LeaseOpen', `${watchdogId(cluster)} has not reverted an earlier override yet`);
      await condition(() => isAborted(run), 2_000, {
        summary: 'Waiting for an earlier override to be reverted',
      });
    }
  }
}

/** An abort cancels the work without waiting for it; a later observation shows how far it got. */
async function attempt<T>(
  run: Pick<Run, 'request' | 'stop'>,
  { lease: override, recheck }: { lease: Override; recheck: Recheck | undefined },
  work: () => Promise<T>,
): Promise<{ done?: { value: T } } | { failed: unknown }> {
  const { cluster } = run.request;
  const { key } = overrideTargets[override.target];
  const working = startInBackground(async () => {
    const label = labelled(`Set ${key} until ${override.deadline} at the latest`);
    await overrideActivities(cluster).brief.setLease.executeWithOptions(label, [
      withRecheck({ cluster, lease: override }, recheck),
    ]);
    return await work();
  });
  const leftMs = Math.max(1, Date.parse(override.deadline) - Date.now());
  try {
    const isOver = () => working.result !== undefined || isAborted(run);
    await condition(isOver, leftMs, { summary: 'Override deadline' });
  } catch (error) {
    return { failed: error };
  }
  const { result } = working;
  if (result) return 'failed' in result ? result : { done: result };
  working.stop();
  return isAborted(run)
    ? {}
    : { failed: overrideFailure('LeaseOver', `the temporary override expired at ${override.deadline}`) };
}

const waitForWatchdogMs = 60_000;

/** Lets the watchdog revert the override. Reverts it directly if the watchdog was terminated or does not respond. */
async function revertOverride(watchdog: Watchdog, cluster: string, override: Override): Promise<OverrideEnd> {
  // After the deadline, the watchdog has finished and cannot be signaled; its result is enough.
  await watchdog.signal(releasedSignal).catch(() => {});
  const ending = startInBackground(() => watchdog.result());
  await condition(() => ending.result !== undefined, waitForWatchdogMs, {
    summary: 'Waiting for the watchdog to revert the override',
  });
  const { result } = ending;
  if (result && 'value' in result && result.value.end) return result.value.end;
  const label = labelled(`Revert ${override.target} (not confirmed by its watchdog)`);
  return await overrideActivities(cluster).brief.restoreLease.executeWithOptions(label, [
    { cluster, lease: override },
  ]);
}

function overrideFailure(
  type: 'LeaseOpen' | 'LeaseForeign' | 'LeaseOver',
  message: string,
): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, type);
}
