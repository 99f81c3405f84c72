/** Reasons for refusing a message from a person. docs/approvals.md documents each name. */

/** Common to all statements: the statement is bound to something else, or lacks an author or a reason. */
const statementRefusals = [
  /** The wrong kind of statement, such as an abort sent as an approval. */
  'WrongKind',
  'ForeignCluster',
  /** A different workflow, or a different run of the same workflow. */
  'ForeignRun',
  /** Refers to a plan other than the current one. */
  'StalePlan',
  'WrongNonce',
  'NoName',
  'NoReason',
  'NoSignature',
  /** Beyond the clock tolerance: the signer's clock is ahead, or the statement is postdated. */
  'IssuedInFuture',
] as const;

export type StatementRefusal = (typeof statementRefusals)[number];

export const approvalRefusals = [
  ...statementRefusals,
  'NoGateOpen',
  'GateClosed',
  'MalformedVote',
  'WrongGate',
  'UnknownDecision',
  'ClusterNotTyped',
  'VoteExpired',
  'DuplicateVote',
  'ReplayedVote',
  'NothingToWithdraw',
  'TooManyVotes',
] as const;

export type ApprovalRefusal = (typeof approvalRefusals)[number];

/** For messages to a run other than approval responses. */
export const commandRefusals = [
  ...statementRefusals,
  'MalformedCommand',
  'CommandExpired',
  'NothingBlocked',
  'NothingToAbort',
  'NothingToSupersede',
  'WrongStep',
  'UnknownAction',
  'NotSkippable',
  'PastPointOfNoReturn',
] as const;

export type CommandRefusal = (typeof commandRefusals)[number];

export type PauseRefusal =
  | StatementRefusal
  | Extract<CommandRefusal, 'MalformedCommand' | 'CommandExpired'>
  | 'BrakeNotOn'
  | 'BrakeReleased'
  | 'ValidTooLong';

export const signatureRefusals = [
  /** The signature does not cover exactly these fields. */
  'BadSignature',
  /** The key is not in the allowed-signers file, or is not valid for cpr's namespace or at this time. */
  'UnknownKey',
  'RevokedKey',
  /** The key belongs to someone other than `by`. */
  'WrongSigner',
  /** The allowed-signers file is missing, empty, unreadable or malformed, so no signature is accepted. */
  'SignersUnusable',
] as const;

export type SignatureRefusal = (typeof signatureRefusals)[number];

/** Reasons why a signature was not checked. The message can be resent. */
export const verificationRefusals = [
  'TooManyAttempts',
  /** No worker for the cluster responded. */
  'NotVerified',
] as const;

export type VerificationRefusal = (typeof verificationRefusals)[number];
