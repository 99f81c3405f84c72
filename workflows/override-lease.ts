import {
  ApplicationFailure,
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
import { type Lease, leaseEndingMemo } from '../domain/lease/lease.ts';
import {
  judgeLeaseRequest,
  type LeaseEnd,
  type LeaseEnding,
  type LeaseRequest,
  type LeaseState,
  objectionToNewLease,
  renderLease,
} from '../domain/lease/state.ts';
import { leaseHands, ownerWatch } from './lease/lease-hands.ts';
import { leaseStateQuery, releasedSignal } from './messages.ts';
import { rendered } from './run/run.ts';
import { labelled } from './temporal/activities.ts';
import { describeFailure } from './temporal/failures.ts';
import { beginLook } from './temporal/looking.ts';

const lookAgainAfterMs = 30_000;
const tryAgainAfterMs = 15_000;

/**
 * The watchdog of a temporary override. It starts before the setting is changed and reverts it when the owner releases
 * it, when the owner's run ends, or at the deadline. It retries indefinitely, needs no approval and ignores pauses,
 * because it only restores the original value.
 */
export async function OverrideLease(input: LeaseRequest): Promise<LeaseState> {
  const request = readRequest(input);
  const { cluster, target, owner, deadline } = request;
  const lease: Lease = { target, id: workflowInfo().firstExecutionRunId, owner, deadline };
  const state: LeaseState = { ...lease, cluster, phase: 'watching' };
  setHandler(leaseStateQuery, () => state, {
    description: 'The full state of this temporary override, as JSON.',
  });
  setHandler(releasedSignal, () => void (state.because ??= 'released'), {
    description: 'Revert the override now. Takes no input.',
  });
  // Canceling the watchdog reverts the override.
  CancellationScope.current().cancelRequested.catch(() => void (state.because ??= 'cancelled'));
  return await CancellationScope.nonCancellable(async () => {
    enter(state, 'watching');
    state.because = request.because ?? (await endingOf(state));
    state.end = await finish(state, lease, request);
    enter(state, 'over');
    return state;
  });
}

function readRequest(input: unknown): LeaseRequest {
  const judged = judgeLeaseRequest(input, workflowInfo().workflowId, Date.now());
  if ('wrong' in judged) throw badRequest(judged.wrong);
  const objection = objectionToNewLease(judged);
  // Watchdogs started by an earlier release have no patch marker and run to completion.
  if (objection !== undefined && patched('retired-lease-targets')) throw badRequest(objection);
  return judged;
}

function badRequest(why: string): ApplicationFailure {
  const message = `${why}. A temporary override is started by the run that needs it, not manually`;
  return ApplicationFailure.nonRetryable(message, 'BadRequest');
}

/** If Temporal cannot report the owner's status, the override ends at its deadline. */
async function endingOf(state: LeaseState): Promise<LeaseEnding> {
  const forMs = Math.max(1, Date.parse(state.deadline) - Date.now());
  const owner = beginLook(() =>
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
 * Writes the memo before reading the object, so that no new attempt can set this override. An attempt already past that
 * check still could, so if there was nothing to revert, the watchdog outwaits any such attempt and rechecks.
 */
async function finish(state: LeaseState, lease: Lease, request: LeaseRequest): Promise<LeaseEnd> {
  upsertMemo({ [leaseEndingMemo]: state.because });
  enter(state, 'putting-back');
  const first = await putBack(state, lease, request);
  if (first.changed) return first;
  enter(state, 'looking-again');
  await sleep(request.lookAgainMs ?? lookAgainAfterMs, { summary: 'Waiting to recheck' });
  const second = await putBack(state, lease, request);
  return second.changed ? second : first;
}

/** Retries indefinitely, even through an overnight API server outage. */
async function putBack(state: LeaseState, lease: Lease, request: LeaseRequest): Promise<LeaseEnd> {
  const { cluster } = state;
  for (;;) {
    try {
      return await leaseHands(cluster).patient.restoreLease.executeWithOptions(
        labelled(`Revert ${lease.target}`),
        [{ cluster, lease }],
      );
    } catch (error) {
      state.lastError = describeFailure(error).message;
      enter(state, state.phase);
    }
    if (workflowInfo().continueAsNewSuggested)
      await continueAsNew<typeof OverrideLease>({ ...request, because: state.because! });
    await sleep(tryAgainAfterMs, { summary: 'Waiting to retry the revert' });
  }
}

function enter(state: LeaseState, phase: LeaseState['phase']): void {
  state.phase = phase;
  setCurrentDetails(rendered(() => renderLease(state)));
}
