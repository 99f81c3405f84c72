import assert from 'node:assert/strict';
import type { WorkflowHandle } from '@temporalio/client';
import type { ApprovalRequest, ApprovalResponse } from '../../../../domain/approvals/approval.ts';
import type { AbortRequest, ResolveStep } from '../../../../domain/run/run.ts';
import {
  abortUpdate,
  resolveStepUpdate,
  supersedeUpdate,
  voteUpdate,
} from '../../../../workflows/messages.ts';
import { type Recovery, untilGate } from '../recoveries.ts';

/** What people say to a run, as updates: each resolves once the run has accepted it, and rejects when the run refuses. */
type Run = Pick<WorkflowHandle, 'executeUpdate'>;

export function castVote(run: Run, vote: ApprovalResponse) {
  return run.executeUpdate(voteUpdate, { args: [vote] });
}

/** An unsigned vote at this gate. */
export function voteAt(
  { id, nonce, subject }: Pick<ApprovalRequest, 'id' | 'nonce' | 'subject'>,
  by: string,
  decision: ApprovalResponse['decision'] = 'approve',
  reason = 'as in the runbook',
): ApprovalResponse {
  return { gate: id, nonce, decision, by, reason, cluster: subject.cluster };
}

/** Waits for the gate and approves its plan. */
export async function approve(recovery: Recovery, gateId = 'plan-1', by = 'grace'): Promise<void> {
  const { gate } = await untilGate(recovery, gateId);
  assert.ok(gate);
  await castVote(recovery, voteAt(gate, by));
}

/** So many approvals, whatever the risk: `votes` of a policy. */
export function votesNeeded(count: number) {
  return { reversible: count, irreversible: count, breakGlass: count };
}

export function resolveStep(run: Run, decision: ResolveStep) {
  return run.executeUpdate(resolveStepUpdate, { args: [decision] });
}

export function retry(run: Run, stepId: string) {
  return resolveStep(run, { stepId, action: 'retry', by: 'grace', reason: 'repaired' });
}

/** Goes on without the step. */
export function skip(run: Run, stepId: string) {
  return resolveStep(run, { stepId, action: 'skip', by: 'grace', reason: 'not needed tonight' });
}

export function abort(run: Run, request: AbortRequest = { by: 'ada', reason: 'enough' }) {
  return run.executeUpdate(abortUpdate, { args: [request] });
}

export function supersede(run: Run, request: AbortRequest = { by: 'ada', reason: 'enough' }) {
  return run.executeUpdate(supersedeUpdate, { args: [request] });
}
