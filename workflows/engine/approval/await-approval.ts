import { condition, uuid4 } from '@temporalio/workflow';
import {
  type ApprovalRequest,
  approvalRequestStateAt,
  missingApprovals,
  requiredApprovals,
  rulesChanged,
} from '../../../domain/approvals/approval.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { driftLines, whatChanged } from '../../../domain/pages/drift.ts';
import { riskOf } from '../../../domain/run/plan.ts';
import { recheckValidMs } from '../../../domain/run/recheck.ts';
import type { Drift } from '../../../domain/run/run.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';
import { throttledInterval } from '../../temporal/history-limits.ts';
import type { Planner } from '../definition.ts';
import { end, expired, type Next, stopped } from '../endings.ts';
import { notifyWaitOver, sendNotification } from '../notify.ts';
import { evaluateUnpaused } from '../observe/evaluate.ts';
import { handleReset, wasReset } from '../reset.ts';
import { enterPhase, logEvent, now, type Run, stopAt } from '../run.ts';
import { hasApproval } from './approval.ts';
import { monitorCluster } from './monitor.ts';

/**
 * Waits until the plan is approved and a fresh observation yields exactly the same plan. Resumes waiting if an approval
 * is withdrawn in the meantime.
 */
export async function awaitApproval(
  planner: Planner,
  run: Run,
  proposal: Proceed,
  request: ApprovalRequest,
): Promise<Next> {
  for (;;) {
    if (run.state.phase !== 'waiting-for-approval') {
      const isApproved = hasApproval(run);
      const why = isApproved ? 'the first action was delayed' : 'its approvals are no longer valid';
      enterPhase(run, 'waiting-for-approval', `Approval request ${request.id} reopened: ${why}`);
      if (!isApproved) sendNotification(run, 'approval-needed', true);
    }
    const answer = await awaitResponse(planner, run, proposal, request);
    if (answer.next === 'end') return answer;
    if (answer.next === 'ask') return invalidateApprovals(run, request, proposal, answer.proposal);
    notifyWaitOver(run);
    // The plan may be hours old, so confirm that it still applies.
    enterPhase(run, 'deciding', 'Approved: rechecking the cluster before the first action');
    const beganAt = Date.now();
    const seen = await evaluateUnpaused(planner, run);
    run.approvalRecheck = { beganAt, validUntil: Date.now() + recheckValidMs, firstAttemptOnly: true };
    handleReset(run);
    if (seen.next === 'end') return seen;
    const changed = rulesChanged(run.policy, seen.proposal.plan, request);
    if (seen.proposal.digest !== proposal.digest || changed !== undefined)
      return invalidateApprovals(run, request, proposal, seen.proposal);
    if (approvalRequestStateAt(request, now()) === 'approved')
      return { next: 'act', proposal: seen.proposal };
  }
}

/**
 * Shows the plan and waits for a response. Nothing has been changed yet, so every exit is safe: approval, rejection,
 * abort, the deadline, or the fault clearing. Only people can approve.
 */
async function awaitResponse(
  planner: Planner,
  run: Run,
  proposal: Proceed,
  request: ApprovalRequest,
): Promise<Next> {
  const deadline = Date.parse(request.deadline);
  const summary = `Waiting for approval of ${request.id}: ${proposal.plan.target}`;
  const monitor = monitorCluster(planner, run, proposal, request);
  let remindAt = Date.now() + throttledInterval(run.policy.remindEveryMs);
  for (;;) {
    const wakeIn = Math.min(deadline, remindAt, monitor.dueAt()) - Date.now();
    const shouldWake = () => isDecided(run, request) || monitor.hasUpdate() || wasReset(run);
    await condition(shouldWake, Math.max(1, wakeIn), { summary });

    handleReset(run);
    if (isDecided(run, request)) {
      monitor.stop();
      return nextAfterDecision(run, request, proposal);
    }
    const answer = monitor.poll();
    if (answer) return answer;
    if (Date.now() >= remindAt) {
      logEvent(
        run,
        `Still waiting for approval of ${request.id}; if not approved, the run ends at ${request.deadline} without making changes`,
      );
      sendNotification(run, 'approval-needed', true);
      remindAt = Date.now() + throttledInterval(run.policy.remindEveryMs);
    }
  }
}

export function openApprovalRequest(
  run: Run,
  { digest, plan }: Pick<Proceed, 'digest' | 'plan'>,
  continuesRun?: true,
): ApprovalRequest {
  const { policy } = run;
  const { cluster, workflow, firstRun } = run.state;
  // A reset also changes the nonce, so that a redelivered approval does not count.
  const nonce = uuid4();
  const request: ApprovalRequest = {
    id: `plan-${++run.approvalRequests}`,
    nonce,
    digest,
    mode: policy.approvals,
    subject: { kind: 'vote', cluster, workflow, firstRun, plan: digest, nonce },
    risk: riskOf(plan),
    votesNeeded: requiredApprovals(plan, policy),
    requester: run.request.requester,
    opened: now(),
    deadline: new Date(Date.now() + policy.gateDeadlineMs).toISOString(),
    votes: [],
    ...ifDefined({ askedAgainBecause: run.approvalNotAccepted, continuesRun }),
  };
  delete run.approvalNotAccepted;
  run.state.gate = request;
  enterPhase(
    run,
    'waiting-for-approval',
    `Approval request ${request.id} opened: ${approvals(missingApprovals(request))} needed by ${request.deadline}`,
  );
  sendNotification(run, 'approval-needed');
  return request;
}

function approvals(count: number): string {
  return count === 1 ? '1 approval' : `${count} approvals`;
}

function isDecided(run: Run, request: ApprovalRequest): boolean {
  return run.stop !== undefined || approvalRequestStateAt(request, now()) !== 'open';
}

/** If several responses arrive together, the safest wins: abort, then rejection, then approval. */
function nextAfterDecision(run: Run, request: ApprovalRequest, proposal: Proceed): Next {
  const stop = stopAt(run, request);
  if (stop) return end(stopped(run.state, stop));
  if (approvalRequestStateAt(request, now()) === 'approved') return { next: 'act', proposal };
  return end(expired(run.state, request));
}

/** The approvals were given for another plan or under another policy. */
function invalidateApprovals(run: Run, request: ApprovalRequest, before: Proceed, after: Proceed): Next {
  const changed = rulesChanged(run.policy, after.plan, request);
  const why = [
    ...(changed === undefined ? [] : [changed]),
    ...(before.digest === after.digest ? [] : whatChanged(before.plan, after.plan)),
  ].join('; ');
  request.closed = 'its plan was replaced';
  if (before.digest !== after.digest) (run.state.drifts ??= []).push(driftOf(request, before, after, why));
  logEvent(run, `Approval request ${request.id} is outdated and its approvals no longer count: ${why}`);
  return { next: 'ask', proposal: after };
}

function driftOf({ id }: ApprovalRequest, before: Proceed, after: Proceed, why: string): Drift {
  const lines = driftLines(before, after);
  return { gate: id, at: now(), why, before: before.digest, after: after.digest, lines };
}
