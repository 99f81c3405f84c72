import { condition, uuid4 } from '@temporalio/workflow';
import { driftLines, whatChanged } from '../../../domain/pages/drift.ts';
import {
  type Gate,
  gateStateAt,
  rulesChanged,
  votesMissing,
  votesNeededFor,
} from '../../../domain/people/gate.ts';
import { riskOf } from '../../../domain/run/plan.ts';
import type { Drift } from '../../../domain/run/run.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';
import { unhurried } from '../../temporal/history-room.ts';
import { announce } from '../announce.ts';
import { end, expired, type Next, stopped } from '../endings.ts';
import { judgeUnpaused } from '../look/judge.ts';
import { noticeReset, wasReset } from '../reset.ts';
import { enter, now, type Run, tell } from '../run.ts';
import { stopAt } from '../stop.ts';
import type { Story } from '../story.ts';
import { hasApproval } from './approval.ts';
import { keepLookout } from './lookout.ts';

/**
 * Waits until the plan is approved and a fresh observation yields exactly the same plan. Resumes waiting if an approval
 * is withdrawn in the meantime.
 */
export async function awaitApproval(story: Story, run: Run, proposal: Proceed, gate: Gate): Promise<Next> {
  for (;;) {
    if (run.state.phase !== 'waiting-for-approval') {
      const isApproved = hasApproval(run);
      enter(
        run,
        'waiting-for-approval',
        `Approval request ${gate.id} reopened: ${isApproved ? 'the first action was delayed' : 'its approvals are no longer valid'}`,
      );
      if (!isApproved) announce(run, 'approval-needed', true);
    }
    const answer = await awaitAnswer(story, run, proposal, gate);
    if (answer.next === 'end') return answer;
    if (answer.next === 'ask') return overtaken(run, gate, proposal, answer.proposal);
    // The plan may be hours old, so confirm that it still applies.
    enter(run, 'deciding', 'Approved: rechecking the cluster before the first action');
    const seen = await judgeUnpaused(story, run);
    noticeReset(run);
    if (seen.next === 'end') return seen;
    const changed = rulesChanged(run.policy, seen.proposal.plan, gate);
    if (seen.proposal.digest !== proposal.digest || changed !== undefined)
      return overtaken(run, gate, proposal, seen.proposal);
    if (gateStateAt(gate, now()) === 'approved') return { next: 'act', proposal: seen.proposal };
  }
}

/**
 * Shows the plan and waits for a response. Nothing has been changed yet, so every exit is safe: approval, rejection,
 * abort, the deadline, or the fault clearing. Only people can approve.
 */
async function awaitAnswer(story: Story, run: Run, proposal: Proceed, gate: Gate): Promise<Next> {
  const deadline = Date.parse(gate.deadline);
  const summary = `Waiting for approval of ${gate.id}: ${proposal.plan.target}`;
  const lookout = keepLookout(story, run, proposal, gate);
  let remindAt = Date.now() + unhurried(run.policy.remindEveryMs);
  for (;;) {
    const wakeIn = Math.min(deadline, remindAt, lookout.dueAt()) - Date.now();
    const isDue = () => isAnswered(run, gate) || lookout.hasNews() || wasReset(run);
    await condition(isDue, Math.max(1, wakeIn), { summary });

    noticeReset(run);
    if (isAnswered(run, gate)) {
      lookout.stop();
      return answerOf(run, gate, proposal);
    }
    const answer = lookout.news();
    if (answer) return answer;
    if (Date.now() >= remindAt) {
      tell(
        run,
        `Still waiting for approval of ${gate.id}; if not approved, the run ends at ${gate.deadline} without making changes`,
      );
      announce(run, 'approval-needed', true);
      remindAt = Date.now() + unhurried(run.policy.remindEveryMs);
    }
  }
}

export function openGate(run: Run, { digest, plan }: Proceed, number: number): Gate {
  const { policy } = run;
  const { cluster, workflow, firstRun } = run.state;
  // A reset also changes the nonce, so that a redelivered approval does not count.
  const nonce = uuid4();
  const gate: Gate = {
    id: `plan-${number}`,
    nonce,
    digest,
    mode: policy.approvals,
    subject: { kind: 'vote', cluster, workflow, firstRun, plan: digest, nonce },
    risk: riskOf(plan),
    votesNeeded: votesNeededFor(plan, policy),
    requester: run.request.requester,
    opened: now(),
    deadline: new Date(Date.now() + policy.gateDeadlineMs).toISOString(),
    votes: [],
  };
  run.state.gate = gate;
  enter(
    run,
    'waiting-for-approval',
    `Approval request ${gate.id} opened: ${approvals(votesMissing(gate))} needed by ${gate.deadline}`,
  );
  announce(run, 'approval-needed');
  return gate;
}

function approvals(count: number): string {
  return count === 1 ? '1 approval' : `${count} approvals`;
}

function isAnswered(run: Run, gate: Gate): boolean {
  return run.stop !== undefined || gateStateAt(gate, now()) !== 'open';
}

/** If several responses arrive together, the safest wins: abort, then rejection, then approval. */
function answerOf(run: Run, gate: Gate, proposal: Proceed): Next {
  const stop = stopAt(run, gate);
  if (stop) return end(stopped(run.state, stop));
  if (gateStateAt(gate, now()) === 'approved') return { next: 'act', proposal };
  return end(expired(run.state, gate));
}

/** The approvals were given for another plan or under another policy. */
function overtaken(run: Run, gate: Gate, before: Proceed, after: Proceed): Next {
  const changed = rulesChanged(run.policy, after.plan, gate);
  const why = [
    ...(changed === undefined ? [] : [changed]),
    ...(before.digest === after.digest ? [] : whatChanged(before.plan, after.plan)),
  ].join('; ');
  gate.closed = 'its plan was replaced';
  if (before.digest !== after.digest) (run.state.drifts ??= []).push(driftOf(gate, before, after, why));
  tell(run, `Approval request ${gate.id} is outdated and its approvals no longer count: ${why}`);
  return { next: 'ask', proposal: after };
}

function driftOf({ id }: Gate, before: Proceed, after: Proceed, why: string): Drift {
  const lines = driftLines(before, after);
  return { gate: id, at: now(), why, before: before.digest, after: after.digest, lines };
}
