import { ApplicationFailure, setHandler } from '@temporalio/workflow';
import {
  type ApprovalRequest,
  type ApprovalResponse,
  effectiveResponses,
  missingApprovals,
  type RecordedResponse,
  remember,
} from '../../../domain/approvals/approval.ts';
import { sameName } from '../../../domain/approvals/input.ts';
import type { VerifiedSigner } from '../../../domain/approvals/signed-fields.ts';
import {
  mustSign,
  validateAbort,
  validateResolve,
  validateSupersede,
} from '../../../domain/approvals/validate-command.ts';
import { validateApprover, validateResponse } from '../../../domain/approvals/validate-response.ts';
import { renderReport } from '../../../domain/pages/report.ts';
import type { AbortRequest, ResolveAction } from '../../../domain/run/run.ts';
import {
  abortSignal,
  abortUpdate,
  type ApprovalResult,
  approvalSignal,
  approvalUpdate,
  reportQuery,
  resolveStepSignal,
  resolveStepUpdate,
  stateQuery,
  supersedeSignal,
  supersedeUpdate,
} from '../../messages.ts';
import { patchedBefore050 } from '../../temporal/patches.ts';
import { sendNotification } from '../notify.ts';
import { handleReset, watchForResets } from '../reset.ts';
import { logEvent, now, publish, renderSafely, requestStop, type Run } from '../run.ts';
import { type Receiver, refuse, registerMessage } from './receive-message.ts';

/**
 * Registers all of a run's handlers. Called before the first await, so that no message is lost. The Web UI lists each
 * handler with its description.
 *
 * There is deliberately no default handler: with one, a signal named `__temporal_…` fails the workflow task and is
 * redelivered indefinitely. Without one, a misspelled signal is dropped and a misspelled update is rejected.
 */
export function registerHandlers(run: Run): void {
  setHandler(stateQuery, () => run.state, { description: 'The full state of this run, as JSON.' });
  setHandler(reportQuery, () => renderSafely(() => renderReport(run.state)), {
    description: 'The incident report so far, in Markdown.',
  });
  void watchForResets(run);
  const receiver = receiverOf(run);
  listenForApprovals(run, receiver);
  listenForResolutions(run, receiver);
  listenForStops(run, receiver);
}

function listenForApprovals(run: Run, receiver: Receiver): void {
  registerMessage(
    receiver,
    {
      what: 'vote',
      validate: (input) => validateResponse(input, run.state.gate, now()),
      mustSign: () => run.state.gate?.mode === 'signed',
      checkSigner: (response, signer) => run.state.gate && validateApprover(response, signer, run.state.gate),
      accept: (response, signer) => recordResponse(run, response, signer),
    },
    [approvalUpdate, approvalSignal],
    'Approve or reject the pending plan, or withdraw an approval. Current Details shows the exact JSON to paste: {"gate":"plan-1","nonce":"…","decision":"approve","by":"you","reason":"…"}',
  );
}

function receiverOf(run: Run): Receiver {
  const { state, verifications } = run;
  return { state, verifications, publish: () => publish(run), handleReset: () => handleReset(run) };
}

const resolveResponses: Record<ResolveAction, string> = {
  retry: 'Retrying the step.',
  skip: 'Skipping the step and continuing.',
  abort: 'Stopping the run and rolling back where possible. The outcome lists any changes that remain.',
};

function listenForResolutions(run: Run, receiver: Receiver): void {
  registerMessage(
    receiver,
    {
      what: 'resolveStep',
      validate: (input) => validateResolve(input, run.state, now()),
      mustSign: ({ action }) => mustSign(run.state, { kind: 'resolveStep', action }),
      accept: ({ action, by, reason }, signer) => {
        run.resolution = { action, by, reason };
        logEvent(run, `${formatSender(by, signer)} chose to ${action} the blocked step (${reason})`);
        // Clear the block now, so that a concurrent second decision is refused instead of overriding this one.
        delete run.state.blocked;
        return resolveResponses[action];
      },
    },
    [resolveStepUpdate, resolveStepSignal],
    'Resolve a blocked step: {"stepId":"…","action":"retry","by":"you","reason":"…"}. Current Details lists the available actions.',
  );
}

function listenForStops(run: Run, receiver: Receiver): void {
  registerMessage(
    receiver,
    {
      what: 'abort',
      validate: (input) => validateAbort(input, run.state, now()),
      mustSign: () => mustSign(run.state, { kind: 'abort' }),
      accept: (request, signer) => acceptAbort(run, request, signer),
    },
    [abortUpdate, abortSignal],
    'Stop at the next step boundary and roll back: {"by":"you","reason":"…"}. Past the point of no return the rollback is partial or the abort is refused; see Current Details.',
  );
  registerMessage(
    receiver,
    {
      what: 'supersede',
      validate: (input) => validateSupersede(input, run.state, now()),
      mustSign: () => mustSign(run.state, { kind: 'supersede' }),
      accept: (request, signer) => {
        requestStop(run, { how: 'supersede', ...request });
        logEvent(
          run,
          `${formatSender(request.by, signer)} superseded this run to start another recovery: ${request.reason}`,
        );
        return 'The run is ending without making changes, and another can start.';
      },
    },
    [supersedeUpdate, supersedeSignal],
    'End a run that is waiting for approval, so that another can start: {"by":"you","reason":"…"}.',
  );
}

/** Treats a cancel request as an abort under the same rules, except that it is unsigned and gets no response. */
export function receiveCancel(run: Run): void {
  const request = { by: 'cancel request', reason: 'workflow cancellation was requested' };
  const validated = validateAbort(request, run.state, now());
  if ('counts' in validated) return void acceptAbort(run, validated.counts);
  refuse(receiverOf(run), 'cancel', request, validated);
  logEvent(run, `The cancel request was refused: ${validated.sentence} ${validated.expected}`);
}

function acceptAbort(run: Run, request: AbortRequest, signer?: VerifiedSigner): string {
  requestStop(run, { how: 'abort', ...request });
  logEvent(
    run,
    `${formatSender(request.by, signer)} requested an abort (${request.reason}): the run will stop at the next step boundary`,
  );
  return 'The run will stop at the next step boundary and roll back where possible. The outcome lists any changes that remain. An abort has no effect after the last step.';
}

/** Expects a validated response. Synchronous, so concurrent responses are recorded one at a time. */
function recordResponse(run: Run, response: ApprovalResponse, signer?: VerifiedSigner): ApprovalResult {
  const { gate } = run.state;
  if (!gate) throw ApplicationFailure.nonRetryable('no plan is waiting for approval', 'NoGateOpen');
  const recorded: RecordedResponse = signer
    ? { ...response, at: now(), proof: signer }
    : { ...response, at: now() };
  if (response.decision === 'withdraw') withdraw(gate, recorded);
  gate.votes.push(recorded);
  remember(run.votes, recorded);
  const have = effectiveResponses(gate).filter((each) => each.decision === 'approve').length;
  const need = gate.votesNeeded;
  const verb = { approve: 'approved', reject: 'rejected', withdraw: 'withdrew the approval of' }[
    response.decision
  ];
  logEvent(
    run,
    `${formatSender(response.by, signer)} ${verb} ${gate.id}: ${response.reason} (${have} of ${need} approvals)`,
  );
  const isIncomplete = response.decision === 'approve' && have < need && run.notifications.isAny;
  if (isIncomplete && patchedBefore050('notify-partial-approval')) sendNotification(run, 'approval-needed');
  return { have, need, sentence: describeEffect(gate, response.decision) };
}

function withdraw(request: ApprovalRequest, { by, at }: RecordedResponse): void {
  for (const response of effectiveResponses(request))
    if (sameName(response.by, by)) response.withdrawnAt = at;
}

function describeEffect(request: ApprovalRequest, decision: ApprovalResponse['decision']): string {
  if (decision === 'reject') return 'Rejected: the plan will not be executed.';
  const missing = missingApprovals(request);
  if (decision === 'withdraw') return `Withdrawn: ${missing} more needed before the plan is executed.`;
  if (missing > 0) return `Approval recorded; ${missing} more needed.`;
  return 'Approved: rechecking the cluster, then executing the plan.';
}

function formatSender(by: string, signer?: VerifiedSigner): string {
  return signer ? `${by} (key ${signer.key})` : by;
}
