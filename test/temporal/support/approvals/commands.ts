import assert from 'node:assert/strict';
import type { WorkflowHandle } from '@temporalio/client';
import { withResend } from '../../../../client/temporal/runs/messaging.ts';
import type { ApprovalRequest, ApprovalResponse } from '../../../../domain/approvals/approval.ts';
import type { AbortRequest, ResolveStep } from '../../../../domain/run/run.ts';
import {
  abortUpdate,
  approvalUpdate,
  resolveStepUpdate,
  supersedeUpdate,
} from '../../../../workflows/messages.ts';
import { type Recovery, untilApprovalRequest } from '../recoveries.ts';

/** The helpers below send updates: each resolves when the run accepts the update and rejects when it refuses. */
type Run = Pick<WorkflowHandle, 'executeUpdate'>;

export function sendResponse(run: Run, response: ApprovalResponse) {
  return withResend(() => run.executeUpdate(approvalUpdate, { args: [response] }));
}

/** An unsigned response to this approval request. */
export function unsignedResponse(
  { id, nonce, subject }: Pick<ApprovalRequest, 'id' | 'nonce' | 'subject'>,
  by: string,
  decision: ApprovalResponse['decision'] = 'approve',
  reason = 'as in the runbook',
): ApprovalResponse {
  return { gate: id, nonce, decision, by, reason, cluster: subject.cluster };
}

/** Waits for the approval request and approves its plan. */
export async function approve(recovery: Recovery, requestId = 'plan-1', by = 'grace'): Promise<void> {
  const { gate } = await untilApprovalRequest(recovery, requestId);
  assert.ok(gate);
  await sendResponse(recovery, unsignedResponse(gate, by));
}

/** A policy's `votes` that require this many approvals at every risk level. */
export function approvalsRequired(count: number) {
  return { reversible: count, irreversible: count, breakGlass: count };
}

export function resolveStep(run: Run, decision: ResolveStep) {
  return withResend(() => run.executeUpdate(resolveStepUpdate, { args: [decision] }));
}

export function retry(run: Run, stepId: string) {
  return resolveStep(run, { stepId, action: 'retry', by: 'grace', reason: 'repaired' });
}

export function skip(run: Run, stepId: string) {
  return resolveStep(run, { stepId, action: 'skip', by: 'grace', reason: 'not needed tonight' });
}

export function abort(run: Run, request: AbortRequest = { by: 'ada', reason: 'enough' }) {
  return run.executeUpdate(abortUpdate, { args: [request] });
}

export function supersede(run: Run, request: AbortRequest = { by: 'ada', reason: 'enough' }) {
  return run.executeUpdate(supersedeUpdate, { args: [request] });
}
