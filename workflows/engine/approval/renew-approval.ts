import { condition } from '@temporalio/workflow';
import { approvalRequestStateAt } from '../../../domain/approvals/approval.ts';
import type { Failure } from '../../temporal/failures.ts';
import { throttledInterval } from '../../temporal/history-limits.ts';
import { patchedBefore050 } from '../../temporal/patches.ts';
import { notifyWaitOver, sendNotification } from '../notify.ts';
import { enterPhase, logEvent, now, type Run } from '../run.ts';
import { openApprovalRequest } from './await-approval.ts';

/** The worker verifies every approval itself, and may refuse one that the run has accepted. */
export function needsNewApproval({ type }: Failure): boolean {
  // During an upgrade, an older workflow may have blocked at this error. The ID is new for each occurrence, so that a
  // retry of that step can then ask for the approval.
  return type === 'ApprovalRequired' && patchedBefore050(`new-approval-${Date.now()}`);
}

/** Closes the approval request, so that the run opens another one, which shows the worker's reason. */
export function requireNewApproval(run: Run, because: string): void {
  run.approvalNotAccepted = because;
  if (run.state.gate) run.state.gate.closed = 'the worker did not accept its approvals';
  logEvent(run, `A new approval is needed: ${because}`);
}

/**
 * Asks for another approval of a plan that is partly executed, and returns whether to try the step again. The run
 * cannot plan again, because the decision would see the unfinished repair as a fault. For the same reason, neither a
 * rejection nor the deadline ends the run.
 */
export async function renewApproval(run: Run, because: string): Promise<boolean> {
  const { gate: earlier, plan, digest } = run.state;
  if (!earlier || !plan || digest === undefined) return false;
  // During a rollback, the run has already been told to stop.
  const earlierStop = run.stop;
  requireNewApproval(run, because);
  const request = openApprovalRequest(run, { plan, digest }, true);
  const { nonce } = request;
  // After an abort or a reset, the caller's own checks decide what happens next.
  const isInterrupted = () => run.stop !== earlierStop || request.nonce !== nonce;
  const isDecided = () => isInterrupted() || approvalRequestStateAt(request, now()) !== 'open';
  const summary = `Waiting for approval of ${request.id}, to continue`;
  const nextWakeMs = () =>
    Math.max(
      1,
      Math.min(Date.parse(request.deadline) - Date.now(), throttledInterval(run.policy.remindEveryMs)),
    );
  while (!(await condition(isDecided, nextWakeMs(), { summary })) && !isDecided())
    sendNotification(run, 'approval-needed', true);
  notifyWaitOver(run);
  const isApproved = approvalRequestStateAt(request, now()) === 'approved';
  request.closed = isApproved ? 'its plan is being executed' : 'it was not approved';
  // The run goes on to a decision about the step, and only an approved request permits that.
  if (!isApproved && request.nonce === nonce) run.state.gate = earlier;
  enterPhase(run, 'acting', `Approval request ${request.id} was ${isApproved ? 'approved' : 'not approved'}`);
  return isApproved || isInterrupted();
}
