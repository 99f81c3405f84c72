import { ApplicationFailure } from '@temporalio/workflow';
import {
  type CastVote,
  countingVotes,
  type Gate,
  remember,
  type Vote,
  votesMissing,
} from '../../domain/people/gate.ts';
import { sameName } from '../../domain/people/input.ts';
import type { Proof } from '../../domain/people/signed-fields.ts';
import type { VoteAnswer } from '../messages.ts';
import { now, type Run, tell } from '../run/run.ts';

/** Expects a validated response. Synchronous, so concurrent responses are recorded one at a time. */
export function countVote(run: Run, vote: Vote, proof?: Proof): VoteAnswer {
  const { gate } = run.state;
  if (!gate) throw ApplicationFailure.nonRetryable('no plan is waiting for approval', 'NoGateOpen');
  const cast: CastVote = proof ? { ...vote, at: now(), proof } : { ...vote, at: now() };
  if (vote.decision === 'withdraw') withdraw(gate, cast);
  gate.votes.push(cast);
  remember(run.votes, cast);
  const have = countingVotes(gate).filter((each) => each.decision === 'approve').length;
  const need = gate.votesNeeded;
  const said = { approve: 'approved', reject: 'rejected', withdraw: 'withdrew the approval of' }[
    vote.decision
  ];
  tell(run, `${who(vote.by, proof)} ${said} ${gate.id}: ${vote.reason} (${have} of ${need} approvals)`);
  return { have, need, sentence: meaning(gate, vote.decision) };
}

function withdraw(gate: Gate, { by, at }: CastVote): void {
  for (const vote of countingVotes(gate)) if (sameName(vote.by, by)) vote.withdrawnAt = at;
}

function meaning(gate: Gate, decision: Vote['decision']): string {
  if (decision === 'reject') return 'Rejected: the plan will not be executed.';
  const missing = votesMissing(gate);
  if (decision === 'withdraw') return `Withdrawn: ${missing} more needed before the plan is executed.`;
  if (missing > 0) return `Approval recorded; ${missing} more needed.`;
  return 'Approved: rechecking the cluster, then executing the plan.';
}

export function who(by: string, proof?: Proof): string {
  return proof ? `${by} (key ${proof.key})` : by;
}
