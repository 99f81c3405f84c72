import {
  allHandlersFinished,
  ApplicationFailure,
  CancellationScope,
  condition,
  proxyActivities,
  setCurrentDetails,
  setHandler,
  upsertMemo,
  uuid4,
  workflowInfo,
} from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { pauseMemoKey, type PauseRequest, type PauseState } from '../../domain/approvals/pause.ts';
import type { Subject, VerifiedSigner } from '../../domain/approvals/signed-fields.ts';
import { sentStatement } from '../../domain/approvals/statement-checks.ts';
import {
  pausePayload,
  signedPauseRefusal,
  validatePause,
  validateResume,
} from '../../domain/approvals/validate-pause.ts';
import { renderPausePage } from '../../domain/pages/pause-page.ts';
import type { ApprovalMode } from '../../domain/run/policy/policy.ts';
import {
  type Receiver,
  refusalFailure,
  refuse,
  registerMessage,
} from '../engine/handlers/receive-message.ts';
import { noVerifications } from '../engine/handlers/verify-signature.ts';
import { now, renderSafely, upsertKeywords } from '../engine/run.ts';
import { clusterQueue, pauseStateQuery, pauseWorkflowId, releaseSignal, releaseUpdate } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { badRequest } from '../temporal/failures.ts';
import { randomnessSeed } from '../temporal/seed.ts';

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
    // A reset redelivers an old resume request to an old pause. The workflow fails, so that this request is not
    // mistaken for the latest resume.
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
  const validated = validatePause(input);
  if ('refused' in validated) throw refusalFailure(validated);
  const { cluster } = validated.counts;
  const { workflowId } = workflowInfo();
  if (workflowId === pauseWorkflowId(cluster)) return validated.counts;
  const sentence = `expected the workflow ID ${pauseWorkflowId(cluster)}, got ${workflowId}: runs do not check any other ID`;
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

/** Registers the pause handlers before the first await, so that no message is lost. Returns the cancel handler. */
function listenForResume(state: PauseState, publish: () => void): () => void {
  setHandler(pauseStateQuery, () => state, {
    description: 'Who paused recoveries, why and when, as JSON.',
  });
  const receiver: Receiver = { state, verifications: noVerifications(), publish, handleReset: () => {} };
  registerMessage(
    receiver,
    {
      what: 'resume',
      validate: (input) => validateResume(input, state, now()),
      mustSign: () => state.mode === 'signed',
      accept: ({ by, reason }, proof) => {
        state.phase = 'released';
        state.released = { by, reason, at: now(), ...(proof ? { proof } : {}) };
        publish();
        return `Resumed by ${by}: runs on ${state.cluster} continue where they stopped.`;
      },
    },
    [releaseUpdate, releaseSignal],
    'Resume recoveries of this cluster: {"by":"you","reason":"…"}. Must be signed if approvals are signed.',
  );
  return () =>
    refuse(
      receiver,
      'cancel',
      { by: 'cancel request' },
      {
        refused: 'NoName',
        sentence:
          'a cancel request does not identify its sender, so it cannot resume recoveries: send `release` or run `cpr resume`.',
      },
    );
}

/** Verifies that the sender may pause recoveries. Otherwise throws, with the refusal name as the error type. */
async function verifiedPause(request: PauseRequest): Promise<{ mode: ApprovalMode; proof?: VerifiedSigner }> {
  const { cluster } = request;
  const mode = await modeOf(cluster);
  if (mode !== 'signed') return { mode };
  const subject: Subject = {
    kind: 'pause',
    cluster,
    workflow: pauseWorkflowId(cluster),
    // The request is signed before the workflow has a run ID.
    firstRun: '',
    plan: '',
    nonce: request.nonce ?? '',
  };
  return { mode, proof: await verifyPauseSignature(request, subject) };
}

async function verifyPauseSignature(request: PauseRequest, subject: Subject): Promise<VerifiedSigner> {
  // Use the start time, because the request may have waited for a worker.
  const arrived = workflowInfo().startTime.toISOString();
  const refusal = signedPauseRefusal(request, subject, arrived);
  if (refusal) throw ApplicationFailure.nonRetryable(refusal[1], refusal[0]);
  const { cluster } = subject;
  const verdict = await approvalActivities(cluster).verifyStatement.executeWithOptions(
    labelled(`Verify the signature of ${request.by}`),
    [{ cluster, ...sentStatement(request) }],
  );
  if (verdict.valid) return verdict.proof;
  throw ApplicationFailure.nonRetryable(verdict.sentence, verdict.refused);
}

async function modeOf(cluster: string): Promise<ApprovalMode> {
  const { policy } = await approvalActivities(cluster).readPolicy.executeWithOptions(
    labelled('Read the policy'),
    [{ cluster }],
  );
  return policy.approvals;
}

/** Retries indefinitely, because runs wait until the pause is verified or refused. */
function approvalActivities(cluster: string) {
  return proxyActivities<Activities>({
    taskQueue: clusterQueue(cluster),
    startToCloseTimeout: '30s',
    retry: { initialInterval: '500ms', maximumInterval: '10s', nonRetryableErrorTypes: ['UnknownCluster'] },
  });
}
