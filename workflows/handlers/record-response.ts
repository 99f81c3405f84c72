import { ApplicationFailure, patched } from '@temporalio/workflow';
import {
  type ApprovalRequest,
  type ApprovalResponse,
  effectiveResponses,
  missingApprovals,
  type RecordedResponse,
  remember,
} from '../../domain/approvals/approval.ts';
import { sameName } from '../../domain/approvals/input.ts';
import type { VerifiedSigner } from '../../domain/approvals/signed-fields.ts';
import { sendNotification } from '../engine/notify.ts';
import { logEvent, now, type Run } from '../engine/run.ts';
import type { ApprovalResult } from '../messages.ts';

/** Expects a validated response. Synchronous, so concurrent responses are recorded one at a time. */
export function recordResponse(run: Run, vote: ApprovalResponse, proof?: VerifiedSigner): ApprovalResult {
  const { gate } = run.state;
  if (!gate) throw ApplicationFailure.nonRetryable('no plan is waiting for approval', 'NoGateOpen');
  const cast: RecordedResponse = proof ? { ...vote, at: now(), proof } : { ...vote, at: now() };
  if (vote.decision === 'withdraw') withdraw(gate, cast);
  gate.votes.push(cast);
  remember(run.votes, cast);
  const have = effectiveResponses(gate).filter((each) => each.decision === 'approve').length;
  const need = gate.votesNeeded;
  const verb = { approve: 'approved', reject: 'rejected', withdraw: 'withdrew the approval of' }[
    vote.decision
  ];
  logEvent(
    run,
    `${formatSender(vote.by, proof)} ${verb} ${gate.id}: ${vote.reason} (${have} of ${need} approvals)`,
  );
  const isIncomplete = vote.decision === 'approve' && have < need && run.notifications.isAny;
  if (isIncomplete && patched('notify-partial-approval')) sendNotification(run, 'approval-needed');
  return { have, need, sentence: describeEffect(gate, vote.decision) };
}

function withdraw(gate: ApprovalRequest, { by, at }: RecordedResponse): void {
  for (const vote of effectiveResponses(gate)) if (sameName(vote.by, by)) vote.withdrawnAt = at;
}

function describeEffect(gate: ApprovalRequest, decision: ApprovalResponse['decision']): string {
  if (decision === 'reject') return 'Rejected: the plan will not be executed.';
  const missing = missingApprovals(gate);
  if (decision === 'withdraw') return `Withdrawn: ${missing} more needed before the plan is executed.`;
  if (missing > 0) return `Approval recorded; ${missing} more needed.`;
  return 'Approved: rechecking the cluster, then executing the plan.';
}

export function formatSender(by: string, proof?: VerifiedSigner): string {
  return proof ? `${by} (key ${proof.key})` : by;
}
