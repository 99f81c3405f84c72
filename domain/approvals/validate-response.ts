import { excerpt } from '../text.ts';
import {
  type ApprovalRequest,
  approvalRequestStateAt,
  type ApprovalResponse,
  effectiveResponses,
  fullSentence,
  isFull,
  missingApprovals,
} from './approval.ts';
import { fieldsOf, isBlank, pasteable, sameName, textOf, type Validation } from './input.ts';
import type { ApprovalRefusal } from './refusals.ts';
import type { VerifiedSigner } from './signed-fields.ts';
import {
  blanks,
  howToSign,
  type Refused,
  signatureBlank,
  signedFieldNames,
  statementRefusal,
} from './statement-checks.ts';
import { statementOf } from './statement.ts';

/**
 * An input template for the Web UI, with placeholders for what only the sender can fill in. In `signed` mode
 * these include the signature, which `cpr approve --print` creates.
 */
export function approvalPayload(
  gate: ApprovalRequest,
  decision: ApprovalResponse['decision'] = 'approve',
): string {
  const own = { gate: gate.id, nonce: gate.nonce, decision };
  if (gate.mode === 'signed')
    return pasteable({ ...statementOf(gate.subject, own, blanks), signature: signatureBlank });
  const typed = mustTypeCluster(gate, decision) ? { cluster: clusterBlank } : {};
  return pasteable({ ...own, reason: 'reviewed the plan', by: blanks.by, ...typed });
}

const clusterBlank = "<type the cluster's name>";

/** Approving an irreversible plan requires typing the cluster name. */
function mustTypeCluster({ risk }: ApprovalRequest, decision: unknown): boolean {
  return decision === 'approve' && risk !== 'reversible';
}

/**
 * Validates everything except the signature. Never throws. An unknown field makes the response malformed, because a
 * partly understood approval (for example, with a misspelled `expires`) must not count.
 */
export function validateResponse(
  input: unknown,
  gate: ApprovalRequest | undefined,
  now: string,
): Validation<ApprovalResponse, ApprovalRefusal> {
  if (!gate)
    return {
      refused: 'NoGateOpen',
      sentence: 'No approval request is open.',
      expected: 'This run is not waiting for approval.',
    };
  const refusal = refusalOf(input, gate, now);
  if (!refusal) return { counts: responseFrom(input as Record<string, unknown>) };
  return {
    refused: refusal[0],
    sentence: refusal[1],
    expected: gate.mode === 'signed' ? howToSign(gate.subject) : approvalPayload(gate),
  };
}

/** Two names that share a key count as one person. */
export function validateApprover(
  vote: ApprovalResponse,
  proof: VerifiedSigner,
  gate: ApprovalRequest,
): Refusal {
  // Rejections and withdrawals can only prevent changes.
  if (vote.decision !== 'approve') return undefined;
  const same = effectiveResponses(gate).find((cast) => cast.proof?.key === proof.key);
  if (!same) return undefined;
  return ['DuplicateVote', `The key ${proof.key} has already approved this plan, as ${excerpt(same.by)}.`];
}

type Refusal = Refused<ApprovalRefusal> | undefined;

const own = ['gate', 'nonce', 'decision'];

function refusalOf(input: unknown, gate: ApprovalRequest, now: string): Refusal {
  const fields = fieldsOf(input);
  return (
    closedRefusal(fields?.decision, gate, now) ??
    statementRefusal(fields, {
      subject: gate.subject,
      signed: gate.mode === 'signed',
      own,
      malformed: 'MalformedVote',
      expired: 'VoteExpired',
      ownRefusal: () => ownRefusal(fields!, gate),
      now,
    }) ??
    lateRefusal(fields!, gate)
  );
}

/** After approval, only a rejection or withdrawal is accepted, and only until the first change starts. */
function closedRefusal(decision: unknown, gate: ApprovalRequest, now: string): Refusal {
  if (gate.closed !== undefined)
    return ['GateClosed', `Approval request ${gate.id} is closed: ${gate.closed}.`];
  const state = approvalRequestStateAt(gate, now);
  if (state === 'open') return undefined;
  if (state === 'approved' && (decision === 'reject' || decision === 'withdraw')) return undefined;
  return ['GateClosed', `Approval request ${gate.id} is closed: ${state}.`];
}

function ownRefusal({ gate: id, decision }: Record<string, unknown>, gate: ApprovalRequest): Refusal {
  if (textOf(id) !== gate.id)
    return [
      'WrongGate',
      `The open approval request is ${gate.id}, not ${excerpt(id)}: the plan you saw may have changed.`,
    ];
  if (decision === 'approve' || decision === 'reject' || decision === 'withdraw') return undefined;
  return [
    'UnknownDecision',
    `The decision must be "approve", "reject" or "withdraw", not ${excerpt(decision)}.`,
  ];
}

function lateRefusal(fields: Record<string, unknown>, gate: ApprovalRequest): Refusal {
  if (mustTypeCluster(gate, fields.decision) && isBlank(fields.cluster))
    return [
      'ClusterNotTyped',
      'This plan has a step that cannot be rolled back. Type the cluster name in "cluster".',
    ];
  const vote = responseFrom(fields);
  const before = gate.votes.find((cast) => isSameStatement(cast, vote));
  if (before && !effectiveResponses(gate).includes(before)) {
    return [
      'ReplayedVote',
      `An identical response was already accepted at ${before.at} and is no longer in effect. Send a new response with a different "issued" or "reason".`,
    ];
  }
  const hasApproved = effectiveResponses(gate).some(
    (cast) => cast.decision === 'approve' && sameName(cast.by, vote.by),
  );
  if (vote.decision === 'approve' && hasApproved)
    return ['DuplicateVote', `${excerpt(vote.by)} has already approved this plan. ${othersNeeded(gate)}`];
  if (vote.decision === 'approve' && isFull(gate)) return ['TooManyVotes', fullSentence(gate)];
  if (vote.decision !== 'withdraw' || hasApproved) return undefined;
  return [
    'NothingToWithdraw',
    `Approval request ${gate.id} has no approval by ${excerpt(vote.by)} to withdraw.`,
  ];
}

function othersNeeded(gate: ApprovalRequest): string {
  const missing = missingApprovals(gate);
  return `${missing === 1 ? 'One more person' : `${missing} more people`} must approve it.`;
}

/** Ignores the signature, because one statement can have several valid signatures and encodings. */
function isSameStatement(cast: ApprovalResponse, vote: ApprovalResponse): boolean {
  return [...own, 'by', 'reason', ...signedFieldNames].every(
    (name) => cast[name as keyof ApprovalResponse] === vote[name as keyof ApprovalResponse],
  );
}

/** Copies only the known fields, trimmed, so that nothing else in a hostile payload reaches the state. */
function responseFrom(fields: Record<string, unknown>): ApprovalResponse {
  const vote: ApprovalResponse = {
    gate: textOf(fields.gate),
    nonce: textOf(fields.nonce),
    decision: fields.decision as ApprovalResponse['decision'],
    by: textOf(fields.by),
    reason: textOf(fields.reason),
  };
  for (const name of optional)
    if (!isBlank(fields[name])) Object.assign(vote, { [name]: textOf(fields[name]) });
  return vote;
}

const optional = signedFieldNames.filter((name) => name !== 'nonce');
