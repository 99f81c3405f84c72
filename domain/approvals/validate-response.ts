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
  request: ApprovalRequest,
  decision: ApprovalResponse['decision'] = 'approve',
): string {
  const own = { gate: request.id, nonce: request.nonce, decision };
  if (request.mode === 'signed')
    return pasteable({ ...statementOf(request.subject, own, blanks), signature: signatureBlank });
  const typed = mustTypeCluster(request, decision) ? { cluster: clusterBlank } : {};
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
  request: ApprovalRequest | undefined,
  now: string,
): Validation<ApprovalResponse, ApprovalRefusal> {
  if (!request)
    return {
      refused: 'NoGateOpen',
      sentence: 'No approval request is open.',
      expected: 'This run is not waiting for approval.',
    };
  const refusal = refusalOf(input, request, now);
  if (!refusal) return { counts: responseFrom(input as Record<string, unknown>) };
  return {
    refused: refusal[0],
    sentence: refusal[1],
    ...(request.mode === 'signed'
      ? { expected: howToSign(request.subject), hint: 'signing' }
      : { expected: approvalPayload(request), hint: 'payload' }),
  };
}

/** Two names that share a key count as one person. */
export function validateApprover(
  response: ApprovalResponse,
  signer: VerifiedSigner,
  request: ApprovalRequest,
): Refusal {
  // Rejections and withdrawals can only prevent changes.
  if (response.decision !== 'approve') return undefined;
  const same = effectiveResponses(request).find((recorded) => recorded.proof?.key === signer.key);
  if (!same) return undefined;
  return ['DuplicateVote', `The key ${signer.key} has already approved this plan, as ${excerpt(same.by)}.`];
}

type Refusal = Refused<ApprovalRefusal> | undefined;

const own = ['gate', 'nonce', 'decision'];

function refusalOf(input: unknown, request: ApprovalRequest, now: string): Refusal {
  const fields = fieldsOf(input);
  return (
    closedRefusal(fields?.decision, request, now) ??
    statementRefusal(fields, {
      subject: request.subject,
      signed: request.mode === 'signed',
      own,
      malformed: 'MalformedVote',
      expired: 'VoteExpired',
      ownRefusal: () => ownRefusal(fields!, request),
      now,
    }) ??
    lateRefusal(fields!, request)
  );
}

/** After approval, only a rejection or withdrawal is accepted, and only until the first change starts. */
function closedRefusal(decision: unknown, request: ApprovalRequest, now: string): Refusal {
  if (request.closed !== undefined)
    return ['GateClosed', `Approval request ${request.id} is closed: ${request.closed}.`];
  const state = approvalRequestStateAt(request, now);
  if (state === 'open') return undefined;
  if (state === 'approved' && (decision === 'reject' || decision === 'withdraw')) return undefined;
  return ['GateClosed', `Approval request ${request.id} is closed: ${state}.`];
}

function ownRefusal({ gate: id, decision }: Record<string, unknown>, request: ApprovalRequest): Refusal {
  if (textOf(id) !== request.id)
    return [
      'WrongGate',
      `The open approval request is ${request.id}, not ${excerpt(id)}: the plan you saw may have changed.`,
    ];
  if (decision === 'approve' || decision === 'reject' || decision === 'withdraw') return undefined;
  return [
    'UnknownDecision',
    `The decision must be "approve", "reject" or "withdraw", not ${excerpt(decision)}.`,
  ];
}

function lateRefusal(fields: Record<string, unknown>, request: ApprovalRequest): Refusal {
  if (mustTypeCluster(request, fields.decision) && isBlank(fields.cluster))
    return [
      'ClusterNotTyped',
      'This plan has a step that cannot be rolled back. Type the cluster name in "cluster".',
    ];
  const response = responseFrom(fields);
  const before = request.votes.find((recorded) => isSameStatement(recorded, response));
  if (before && !effectiveResponses(request).includes(before)) {
    return [
      'ReplayedVote',
      `An identical response was already accepted at ${before.at} and is no longer in effect. Send a new response with a different "issued" or "reason".`,
    ];
  }
  const hasApproved = effectiveResponses(request).some(
    (recorded) => recorded.decision === 'approve' && sameName(recorded.by, response.by),
  );
  if (response.decision === 'approve' && hasApproved)
    return [
      'DuplicateVote',
      `${excerpt(response.by)} has already approved this plan. ${othersNeeded(request)}`,
    ];
  if (response.decision === 'approve' && isFull(request)) return ['TooManyVotes', fullSentence(request)];
  if (response.decision !== 'withdraw' || hasApproved) return undefined;
  return [
    'NothingToWithdraw',
    `Approval request ${request.id} has no approval by ${excerpt(response.by)} to withdraw.`,
  ];
}

function othersNeeded(request: ApprovalRequest): string {
  const missing = missingApprovals(request);
  return `${missing === 1 ? 'One more person' : `${missing} more people`} must approve it.`;
}

/** Ignores the signature, because one statement can have several valid signatures and encodings. */
function isSameStatement(recorded: ApprovalResponse, response: ApprovalResponse): boolean {
  return [...own, 'by', 'reason', ...signedFieldNames].every(
    (name) => recorded[name as keyof ApprovalResponse] === response[name as keyof ApprovalResponse],
  );
}

/** Copies only the known fields, trimmed, so that nothing else in a hostile payload reaches the state. */
function responseFrom(fields: Record<string, unknown>): ApprovalResponse {
  const response: ApprovalResponse = {
    gate: textOf(fields.gate),
    nonce: textOf(fields.nonce),
    decision: fields.decision as ApprovalResponse['decision'],
    by: textOf(fields.by),
    reason: textOf(fields.reason),
  };
  for (const name of optional)
    if (!isBlank(fields[name])) Object.assign(response, { [name]: textOf(fields[name]) });
  return response;
}

const optional = signedFieldNames.filter((name) => name !== 'nonce');
