import type { SignatureRefusal } from './refusals.ts';

/**
 * A statement is a person's message to a run or a pause workflow. In `signed` mode it requires an OpenSSH signature
 * (`ssh-keygen -Y sign`) over the canonical JSON (RFC 8785) of all other fields. Every field is a string,
 * and every statement is bound to a run, a plan and a point in the run, so a signature cannot be reused for another run
 * or at a later point.
 */
export type StatementKind = 'vote' | 'resolveStep' | 'abort' | 'supersede' | 'pause' | 'resume';

/** Statements sent to a run rather than to a pause workflow. */
export type RunStatementKind = Exclude<StatementKind, 'pause' | 'resume'>;

/** For `ssh-keygen -Y sign -n`, so that signatures made for Git or for files are not accepted. */
export const signatureNamespace = 'control-plane-recovery';

/** A key that is limited to this namespace may read the approval page. No worker accepts its signatures. */
export const readOnlyNamespace = `${signatureNamespace}-read`;

/** The first version that verifies the signatures of both SSH keys and passkeys. */
export const OLDEST_OPENSSH = '8.4';

/** What a statement must be bound to in order to be accepted. */
export interface Subject {
  kind: StatementKind;
  cluster: string;
  /** The workflow ID and the ID of its first run. Both are unchanged by a Reset. */
  workflow: string;
  firstRun: string;
  /** The plan's digest, or empty if there is no plan yet. */
  plan: string;
  /** Regenerated for each approval request, blocked step and run, and after each Reset. */
  nonce: string;
}

/** The fields common to all signed statements. They are optional in `open` mode. */
export interface SignedFields extends Omit<Subject, 'nonce'> {
  /** ISO 8601 with a zone, by the signer's clock. */
  issued: string;
  expires: string;
  /** `-----BEGIN SSH SIGNATURE-----…`, as ssh-keygen writes it. */
  signature: string;
}

/** The fields of every message that a person sends to a run or a pause workflow. */
export interface AuthoredMessage extends Partial<SignedFields> {
  /** The nonce of the subject; for a pause, the signer chooses it. Required whenever a signature is. */
  nonce?: string;
  by: string;
  reason: string;
}

/** Who signed a statement, according to the cluster's allowed-signers file. */
export interface VerifiedSigner {
  principal: string;
  /** Fingerprint of the key: `SHA256:…`. */
  key: string;
}

export type SignatureVerdict =
  | { valid: true; proof: VerifiedSigner }
  | { valid: false; refused: SignatureRefusal; sentence: string };

/** The tolerated clock skew: how far `issued` may be in the future, and how far `expires` may be in the past. */
export const clockToleranceMs = 120_000;

/** The signed content: all fields except the signature, serialized as RFC 8785 canonical JSON. */
export type Statement = Record<string, string>;

/** A statement's author, reason and validity period (ISO 8601 with a zone, by the signer's clock). */
export interface AuthorFields {
  by: string;
  reason: string;
  issued: string;
  expires: string;
}
