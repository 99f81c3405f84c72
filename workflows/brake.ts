import {
  allHandlersFinished,
  ApplicationFailure,
  CancellationScope,
  condition,
  setCurrentDetails,
  upsertMemo,
  uuid4,
  workflowInfo,
} from '@temporalio/workflow';
import { pauseMemoKey, type PauseRequest, type PauseState } from '../domain/approvals/pause.ts';
import { pausePayload, validatePause } from '../domain/approvals/validate-pause.ts';
import { renderPausePage } from '../domain/pages/pause-page.ts';
import { now, renderSafely, upsertKeywords } from './engine/run.ts';
import { listenForResume } from './handlers/resume-handler.ts';
import { verifiedPause } from './handlers/verify-pause.ts';
import { brakeWorkflowId } from './messages.ts';
import { badRequest } from './temporal/failures.ts';
import { randomnessSeed } from './temporal/seed.ts';

/**
 * Pauses recoveries of one cluster. While this workflow is open, no run on the cluster starts another action; a valid
 * `release` ends it. If approvals are signed, an unsigned pause fails immediately and never takes effect.
 */
export async function Brake(input: PauseRequest): Promise<PauseState> {
  const request = readPause(input);
  const state = initialPauseState(request);
  const seed = randomnessSeed();
  const show = () => setCurrentDetails(renderSafely(() => renderPausePage(state)));
  const refuseCancel = listenForResume(state, show);
  // A cancel request has no name or signature, so it cannot resume recoveries.
  CancellationScope.current().cancelRequested.catch(refuseCancel);
  return await CancellationScope.nonCancellable(async () => {
    show();
    const { mode, proof } = await verifiedPause(request);
    state.mode = mode;
    state.phase = 'on';
    if (proof) state.brake.proof = proof;
    upsertMemo({ [pauseMemoKey]: state.brake });
    setSearchAttributes(request.cluster, 'paused');
    show();
    await condition(() => state.released !== undefined);
    await condition(allHandlersFinished);
    // A reset redelivers the old release to an old pause. Fail, so that it cannot count as the latest release.
    if (randomnessSeed() !== seed)
      throw ApplicationFailure.nonRetryable(
        'This pause workflow was reset, so its resume request may be stale: pause again, then resume',
        'BrakeReset',
      );
    setSearchAttributes(request.cluster, 'released');
    show();
    return state;
  });
}

function readPause(input: unknown): PauseRequest {
  const judged = validatePause(input);
  if ('refused' in judged)
    throw ApplicationFailure.nonRetryable(`Expected ${judged.expected}\n${judged.sentence}`, judged.refused);
  const { cluster } = judged.counts;
  const { workflowId } = workflowInfo();
  if (workflowId === brakeWorkflowId(cluster)) return judged.counts;
  const sentence = `expected the workflow ID ${brakeWorkflowId(cluster)}, got ${workflowId}: runs do not check any other ID`;
  throw badRequest(`${sentence}. Example input: ${pausePayload(cluster)}`);
}

function initialPauseState({ cluster, by, reason }: PauseRequest): PauseState {
  const { workflowId, firstExecutionRunId } = workflowInfo();
  return {
    cluster,
    workflow: workflowId,
    firstRun: firstExecutionRunId,
    nonce: uuid4(),
    mode: 'none',
    phase: 'verifying',
    brake: { by, reason, since: now() },
    refused: [],
    refusedCount: 0,
  };
}

function setSearchAttributes(cluster: string, status: 'paused' | 'released'): void {
  upsertKeywords([
    ['ClusterId', cluster],
    ['IncidentState', status],
  ]);
}
