import type {
  ApprovalRequest,
  ApprovalResponse,
  RecordedResponse,
} from '../../../domain/approvals/approval.ts';

/** The time at which responses arrive in these tests. */
export const now = '2026-11-22T12:00:00.000Z';

/** The open approval request `plan-2`, without responses. */
export function approvalRequest(change: Partial<ApprovalRequest> = {}): ApprovalRequest {
  return {
    id: 'plan-2',
    nonce: '6f1c0c1e',
    digest: 'd'.repeat(64),
    mode: 'open',
    subject: {
      kind: 'vote',
      cluster: 'lab',
      workflow: 'recovery/lab',
      firstRun: '5b3f3a46',
      plan: 'd'.repeat(64),
      nonce: '6f1c0c1e',
    },
    risk: 'reversible',
    votesNeeded: 1,
    requester: 'Ada',
    opened: '2026-11-22T11:50:00.000Z',
    deadline: '2026-11-22T15:50:00.000Z',
    votes: [],
    ...change,
  };
}

export const approval: ApprovalResponse = {
  gate: 'plan-2',
  nonce: '6f1c0c1e',
  decision: 'approve',
  by: 'Anna',
  reason: 'mirror pods are gone',
};
export const recorded: RecordedResponse = { ...approval, at: '2026-11-22T11:55:00.000Z' };
const withdrawal: RecordedResponse = {
  ...recorded,
  decision: 'withdraw',
  reason: 'wrong node',
  at: '2026-11-22T11:56:00.000Z',
};
export const withdrawn: RecordedResponse[] = [{ ...recorded, withdrawnAt: withdrawal.at }, withdrawal];
