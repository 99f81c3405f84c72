import { type Plan, type Risk, riskOf } from '../run/plan.ts';
import type { ApprovalMode, Policy } from '../run/policy.ts';
import { sameName } from './input.ts';
import type { Proof, SignedFields, Subject } from './signed-fields.ts';

/**
 * What a person sends to a gate. The payload is the same as a signal and as an update, from the Web UI, the `temporal` command
 * and `cpr`.
 */
export interface Vote extends Partial<SignedFields> {
  gate: string;
  nonce: string;
  /** `withdraw` takes back this person's approval, until the first act begins. */
  decision: 'approve' | 'reject' | 'withdraw';
  by: string;
  reason: string;
}

/** A vote that counted. */
export interface CastVote extends Vote {
  /** ISO 8601, by the run's clock. */
  at: string;
  /** Undefined in mode `open`: the name is not proved. */
  proof?: Proof;
  /** ISO 8601. A withdrawn vote is kept for the report, and so that nobody can send it again. */
  withdrawnAt?: string;
}

export interface Gate {
  /** `plan-1`, `plan-2`: each plan has a gate of its own. */
  id: string;
  nonce: string;
  digest: string;
  /** The approval mode that the inventory had when the gate opened. */
  mode: ApprovalMode;
  /** What a vote must be about. */
  subject: Subject;
  /** Of the riskiest step. If it is not reversible, whoever approves must type the cluster's name. */
  risk: Risk;
  votesNeeded: number;
  /** Who asked for the run: where two must approve, one of them must be somebody else. */
  requester: string;
  /** ISO 8601. */
  opened: string;
  deadline: string;
  /** All that counted, including withdrawals and what they withdrew. */
  votes: CastVote[];
  /** Why no vote counts here any more: "its plan is being carried out". */
  closed?: string;
}

export type GateState = 'open' | 'approved' | 'rejected' | 'expired';

export function votesNeededFor(plan: Plan, policy: Policy): number {
  const risk = riskOf(plan);
  return Math.max(plan.votesAtLeast ?? 0, policy.votes[risk === 'break-glass' ? 'breakGlass' : risk]);
}

/**
 * How the inventory's rules for votes differ from those of the gate, in words; undefined: they are the same. Votes that were
 * given under other rules allow nothing.
 */
export function rulesChanged(policy: Policy, plan: Plan, gate: Gate): string | undefined {
  if (policy.approvals !== gate.mode)
    return `approvals of this cluster are now ${policy.approvals}, they were ${gate.mode}`;
  const needed = votesNeededFor(plan, policy);
  if (needed === gate.votesNeeded) return undefined;
  return `votes needed for such a plan are now ${needed}, they were ${gate.votesNeeded}`;
}

/** The votes that count now: neither withdrawn ones nor the withdrawals. */
export function countingVotes(gate: Gate): CastVote[] {
  return gate.votes.filter((vote) => vote.decision !== 'withdraw' && vote.withdrawnAt === undefined);
}

/**
 * How many approvals are still missing: at least one while nobody has approved, whatever the policy says. Where two must approve,
 * one of them must be somebody other than the requester. Two approvals under one name are refused as `DuplicateVote` before this;
 * here they would not be enough either.
 */
export function votesMissing(gate: Gate): number {
  const approvals = countingVotes(gate).filter((vote) => vote.decision === 'approve');
  const missing = Math.max(0, Math.max(1, gate.votesNeeded) - approvals.length);
  const others = approvals.some((vote) => !sameName(vote.by, gate.requester));
  return missing === 0 && gate.votesNeeded > 1 && !others ? 1 : missing;
}

/**
 * Every vote stays in the state, which must stay small enough for a query even if somebody approves and withdraws for ever. Above
 * this only approvals are refused: each approval can be withdrawn once, and one rejection closes the gate.
 */
export const votesAtMost = 100;

export function isFull({ votes }: Gate): boolean {
  return votes.length >= votesAtMost;
}

export function fullSentence({ id }: Gate): string {
  return `Gate ${id} has ${votesAtMost} votes and accepts no more approvals. Reject the plan or abort the run, find out who votes so often, and start again.`;
}

/** For all gates of a run together. */
const votesKept = 200;

/**
 * Adds a vote to those that the report names. When there are too many, the oldest withdrawn vote or withdrawal is dropped, or
 * else the oldest vote.
 */
export function remember(votes: CastVote[], cast: CastVote): void {
  votes.push(cast);
  if (votes.length <= votesKept) return;
  const idle = votes.findIndex((vote) => vote.decision === 'withdraw' || vote.withdrawnAt !== undefined);
  votes.splice(Math.max(0, idle), 1);
}

/** One rejection closes a gate, and so does its deadline. Time never approves. */
export function gateStateAt(gate: Gate, now: string): GateState {
  if (countingVotes(gate).some((vote) => vote.decision === 'reject')) return 'rejected';
  if (votesMissing(gate) === 0) return 'approved';
  return Date.parse(now) < Date.parse(gate.deadline) ? 'open' : 'expired';
}
