import {
  CancellationScope,
  condition,
  continueAsNew,
  patched,
  setCurrentDetails,
  setHandler,
  sleep,
  upsertMemo,
  workflowInfo,
} from '@temporalio/workflow';
import { type Override, overrideEndingMemo } from '../../domain/overrides/override.ts';
import {
  checkNewOverride,
  type OverrideEnd,
  type OverrideEndReason,
  type OverrideRequest,
  type OverrideState,
  parseOverrideRequest,
  renderOverride,
} from '../../domain/overrides/state.ts';
import { renderSafely } from '../engine/run.ts';
import { overrideStateQuery, releasedSignal } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { startInBackground } from '../temporal/background-task.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { overrideActivities, ownerWatch } from '../temporal/override-activities.ts';

const recheckDelayMs = 30_000;
const retryDelayMs = 15_000;

/**
 * The watchdog of a temporary override. It starts before the setting is changed and reverts it when the owner releases
 * it, when the owner's run ends, or at the deadline. It retries indefinitely, needs no approval and ignores pauses,
 * because it only restores the original value.
 */
export async function OverrideLease(input: OverrideRequest): Promise<OverrideState> {
  const request = readRequest(input);
  const { cluster, target, owner, deadline } = request;
  const override: Override = { target, id: workflowInfo().firstExecutionRunId, owner, deadline };
  const state: OverrideState = { ...override, cluster, phase: 'watching' };
  setHandler(overrideStateQuery, () => state, {
    description: 'The full state of this temporary override, as JSON.',
  });
  setHandler(releasedSignal, () => void (state.because ??= 'released'), {
    description: 'Revert the override now. Takes no input.',
  });
  // Canceling the watchdog reverts the override.
  CancellationScope.current().cancelRequested.catch(() => void (state.because ??= 'cancelled'));
  return await CancellationScope.nonCancellable(async () => {
    enter(state, 'watching');
    state.because = request.because ?? (await awaitEndReason(state));
    state.end = await finish(state, override, request);
    enter(state, 'over');
    return state;
  });
}

function readRequest(input: unknown): OverrideRequest {
  const validated = parseOverrideRequest(input, workflowInfo().workflowId, Date.now());
  if ('wrong' in validated) throw invalidRequest(validated.wrong);
  const rejection = checkNewOverride(validated);
  // Watchdogs started by an earlier release have no patch marker and run to completion.
  if (rejection !== undefined && patched('retired-lease-targets')) throw invalidRequest(rejection);
  return validated;
}

function invalidRequest(why: string): Error {
  return badRequest(`${why}. A temporary override is started by the run that needs it, not manually`);
}

/** If Temporal cannot report the owner's status, the override ends at its deadline. */
async function awaitEndReason(state: OverrideState): Promise<OverrideEndReason> {
  const forMs = Math.max(1, Date.parse(state.deadline) - Date.now());
  const owner = startInBackground(() =>
    ownerWatch.awaitRunOver.executeWithOptions(labelled(`Wait for ${state.owner.workflow} to end`), [
      { ...state.owner, forMs },
    ]),
  );
  const isOver = () => owner.result !== undefined && 'value' in owner.result && owner.result.value.over;
  await condition(() => state.because !== undefined || isOver(), forMs, {
    summary: 'Override deadline',
  });
  owner.stop();
  return state.because ?? (isOver() ? 'owner-over' : 'deadline');
}

/**
 * Writes the memo before reading the object, so that no new attempt can set this override. An attempt that has already
 * checked the memo could still set it. If there was nothing to revert, the watchdog therefore waits until any such
 * attempt has ended, and checks again.
 */
async function finish(
  state: OverrideState,
  override: Override,
  request: OverrideRequest,
): Promise<OverrideEnd> {
  upsertMemo({ [overrideEndingMemo]: state.because });
  enter(state, 'putting-back');
  const first = await revertOverride(state, override, request);
  if (first.changed) return first;
  enter(state, 'looking-again');
  await sleep(request.lookAgainMs ?? recheckDelayMs, { summary: 'Waiting to recheck' });
  const second = await revertOverride(state, override, request);
  return second.changed ? second : first;
}

/** Retries indefinitely, even through an overnight API server outage. */
async function revertOverride(
  state: OverrideState,
  override: Override,
  request: OverrideRequest,
): Promise<OverrideEnd> {
  const { cluster } = state;
  for (;;) {
    try {
      return await overrideActivities(cluster).patient.restoreLease.executeWithOptions(
        labelled(`Revert ${override.target}`),
        [{ cluster, lease: override }],
      );
    } catch (error) {
      state.lastError = describeFailure(error).message;
      enter(state, state.phase);
    }
    if (workflowInfo().continueAsNewSuggested)
      await continueAsNew<typeof OverrideLease>({ ...request, because: state.because! });
    await sleep(retryDelayMs, { summary: 'Waiting to retry the revert' });
  }
}

function enter(state: OverrideState, phase: OverrideState['phase']): void {
  state.phase = phase;
  setCurrentDetails(renderSafely(() => renderOverride(state)));
}
