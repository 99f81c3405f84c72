import { type Plan, type Risk, riskOf } from '../run/plan.ts';
import type { ApprovalMode, Policy } from '../run/policy/policy.ts';
import { sameName } from './input.ts';
import type { AuthoredMessage, Subject, VerifiedSigner } from './signed-fields.ts';

/**
 * A person's response to an approval request. The payload is the same for signals and updates, sent from the
 * Web UI, the `temporal` CLI or `cpr`.
 */
export interface ApprovalResponse extends AuthoredMessage {
  gate: string;
  nonce: string;
  /** `withdraw` retracts this person's approval. It is accepted until the first change starts. */
  decision: 'approve' | 'reject' | 'withdraw';
}

/** An accepted response. */
export interface RecordedResponse extends ApprovalResponse {
  /** ISO 8601, by the run's clock. */
  at: string;
  /** Undefined in `open` mode, where names are not verified. */
  proof?: VerifiedSigner;
  /** ISO 8601. Withdrawn approvals are kept for the report and to prevent replays. */
  withdrawnAt?: string;
}

export interface ApprovalRequest {
  /** `plan-1`, `plan-2`: each plan has its own approval request. */
  id: string;
  nonce: string;
  digest: string;
  /** The inventory's approval mode when the request was opened. */
  mode: ApprovalMode;
  /** What a response must be bound to. */
  subject: Subject;
  /** The highest risk of any step. Unless it is reversible, approvers must type the cluster name. */
  risk: Risk;
  votesNeeded: number;
  /** Who requested the run. If two approvals are required, one must come from someone else. */
  requester: string;
  /** ISO 8601. */
  opened: string;
  deadline: string;
  /** All accepted responses, including withdrawals and withdrawn approvals. */
  votes: RecordedResponse[];
  /** Why the worker did not accept an earlier approval. */
  askedAgainBecause?: string;
  /** The plan is partly executed. Without this approval, the current step blocks. */
  continuesRun?: true;
  /** Why the request no longer accepts responses, for example because its plan is running. */
  closed?: string;
}

export type ApprovalRequestState = 'open' | 'approved' | 'rejected' | 'expired';

/** The number of approvals for a quorum restore, unless the inventory sets `votes.quorumRestore`. */
export const quorumRestoreApprovals = 2;

export function requiredApprovals(
  plan: Pick<Plan, 'runbook' | 'votesAtLeast'> & { steps: { risk: Risk }[] },
  policy: Policy,
): number {
  const { quorumRestore } = policy.votes;
  if (plan.runbook === 'EtcdQuorumRestore' && quorumRestore !== undefined) return quorumRestore;
  const risk = riskOf(plan);
  return Math.max(plan.votesAtLeast ?? 0, policy.votes[risk === 'break-glass' ? 'breakGlass' : risk]);
}

/**
 * Describes how the inventory's approval rules changed since the request was opened, or returns undefined. Approvals
 * given under different rules authorize nothing.
 */
export function rulesChanged(policy: Policy, plan: Plan, request: ApprovalRequest): string | undefined {
  if (policy.approvals !== request.mode)
    return `the cluster's approval mode changed from ${request.mode} to ${policy.approvals}`;
  const needed = requiredApprovals(plan, policy);
  if (needed === request.votesNeeded) return undefined;
  return `the number of required approvals changed from ${request.votesNeeded} to ${needed}`;
}

/** The reason of an approval whose sender gave none. */
export function defaultReason(digest: string): string {
  return `read and approved plan ${digest.slice(0, 12)}`;
}

/** The responses in effect, excluding withdrawals and withdrawn approvals. */
export function effectiveResponses(request: ApprovalRequest): RecordedResponse[] {
  return request.votes.filter(
    (response) => response.decision !== 'withdraw' && response.withdrawnAt === undefined,
  );
}

/**
 * The number of approvals still required. At least one approval is always required, regardless of policy. If two are
 * required, one must come from someone other than the requester. Two approvals under one name are refused earlier as
 * `DuplicateVote`.
 */
export function missingApprovals(request: ApprovalRequest): number {
  const approvals = effectiveResponses(request).filter((response) => response.decision === 'approve');
  const missing = Math.max(0, Math.max(1, request.votesNeeded) - approvals.length);
  const others = approvals.some((response) => !sameName(response.by, request.requester));
  return missing === 0 && request.votesNeeded > 1 && !others ? 1 : missing;
}

/**
 * Bounds the state, which must fit in a query result even if someone approves and withdraws indefinitely. Beyond this
 * limit only approvals are refused: each approval can be withdrawn once, and one rejection closes the request.
 */
export const maxResponses = 100;

export function isFull({ votes }: ApprovalRequest): boolean {
  return votes.length >= maxResponses;
}

export function fullSentence({ id }: ApprovalRequest): string {
  return `Approval request ${id} has ${maxResponses} responses and accepts no more approvals. Reject the plan or abort the run, find out who is sending them, and start again.`;
}

/** The limit across all approval requests of a run. */
const maxRecordedResponses = 200;

/**
 * Records a response for the report. Over the limit, drops the oldest withdrawal or withdrawn approval, or else the
 * oldest response.
 */
export function remember(responses: RecordedResponse[], recorded: RecordedResponse): void {
  responses.push(recorded);
  if (responses.length <= maxRecordedResponses) return;
  const idle = responses.findIndex(
    (response) => response.decision === 'withdraw' || response.withdrawnAt !== undefined,
  );
  responses.splice(Math.max(0, idle), 1);
}

/** One rejection or the deadline closes the request. A timeout never approves. */
export function approvalRequestStateAt(request: ApprovalRequest, now: string): ApprovalRequestState {
  if (effectiveResponses(request).some((response) => response.decision === 'reject')) return 'rejected';
  if (missingApprovals(request) === 0) return 'approved';
  return Date.parse(now) < Date.parse(request.deadline) ? 'open' : 'expired';
}
