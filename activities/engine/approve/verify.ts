import canonicalize from 'canonicalize';
import { jsonFields } from '../../../domain/approvals/input.ts';
import type { SignatureRefusal } from '../../../domain/approvals/refusals.ts';
import type { SignatureVerdict } from '../../../domain/approvals/signed-fields.ts';
import { decodeTextFile } from '../../../domain/text-file.ts';
import { excerpt } from '../../../domain/text.ts';
import { fidoDetailsOf } from '../../../lib/ssh-signature.ts';
import type { Approvers } from '../../connections/cluster.ts';
import { hasEntries, linesForPrincipal, readProtectedFile } from './allowed-signers.ts';
import {
  hostFault,
  principalsOf,
  type SignatureTexts,
  type SignedText,
  verify,
  verifyAnyKey,
  withSignatureFiles,
} from './ssh-keygen.ts';

export interface VerifyStatementInput {
  cluster: string;
  /** All fields of the statement except the signature. */
  statement: Record<string, string>;
  signature: string;
}

type Refused = Extract<SignatureVerdict, { valid: false }>;

/** A signature from a 16384-bit RSA key with a certificate is smaller than 8 KiB. */
const SIGNATURE_BYTES = 16 * 1024;
const STATEMENT_BYTES = 64 * 1024;
/** Longer than any email address. */
const NAME_LENGTH = 320;

/**
 * Verifies who signed a statement, using ssh-keygen and the cluster's allowed-signers file. Anything that cannot be
 * verified is refused with a reason. Throws only if `signal` aborts. A passkey counts only on one of `pageOrigins`.
 */
export async function verifySignature(
  approvers: Approvers | undefined,
  { cluster, statement, signature }: VerifyStatementInput,
  signal: AbortSignal,
  pageOrigins: readonly string[] = [],
): Promise<SignatureVerdict> {
  const parsed = readStatement(statement, signature);
  if ('valid' in parsed) return parsed;
  const texts = await readSigners(approvers, cluster, parsed.by);
  if ('valid' in texts) return texts;
  try {
    return await withSignatureFiles({ ...texts, signature: parsed.signature }, (files) =>
      verifySigner({ text: parsed.text, files, signal }, parsed, cluster, pageOrigins),
    );
  } catch (error) {
    signal.throwIfAborted();
    return unusable(`The signature could not be verified on the worker of ${cluster}: ${hostFault(error)}.`);
  }
}

/** Returns the signed text, signer name and signature if they are well-formed. */
function readStatement(
  statement: Record<string, unknown>,
  signature: string,
): Refused | { text: string; by: string; signature: string } {
  const flat = Object.values(statement).every((value) => typeof value === 'string');
  const text = flat ? canonicalize(statement) : undefined;
  if (text === undefined || text.length > STATEMENT_BYTES)
    return badSignature('The signed data is not a valid statement.');
  const { by } = statement;
  if (!isName(by)) {
    return refused(
      'WrongSigner',
      'The statement has no valid signer: "by" must be a name from the allowed-signers file.',
    );
  }
  if (isArmored(signature)) return { text, by, signature: `${signature.trim()}\n` };
  return badSignature('"signature" is not an OpenSSH signature (-----BEGIN SSH SIGNATURE-----…).');
}

function isName(by: unknown): by is string {
  return typeof by === 'string' && by !== '' && by.length <= NAME_LENGTH && !/\p{Cc}/u.test(by);
}

function isArmored(signature: string): boolean {
  if (signature.length > SIGNATURE_BYTES) return false;
  const text = signature.trim();
  return text.startsWith('-----BEGIN SSH SIGNATURE-----\n') && text.endsWith('\n-----END SSH SIGNATURE-----');
}

async function readSigners(
  approvers: Approvers | undefined,
  cluster: string,
  by: string,
): Promise<Refused | Omit<SignatureTexts, 'signature'>> {
  if (!approvers)
    return unusable(`The worker's inventory does not set approvers.allowedSigners for ${cluster}.`);
  const file = `The allowed-signers file of ${cluster} (approvers.allowedSigners)`;
  const signers = await readProtectedFile(approvers.allowedSigners);
  if ('unusable' in signers) return unusable(`${file} ${signers.unusable}.`);
  const all = decodeTextFile(signers.text);
  if (!hasEntries(all)) return unusable(`${file} lists no approvers: it is empty or contains only comments.`);
  const texts = { all, proving: linesForPrincipal(all, by) };
  if (approvers.revoked === undefined) return texts;
  const revoked = await readProtectedFile(approvers.revoked);
  if ('unusable' in revoked) return unusable(`${revocationList(cluster)} ${revoked.unusable}.`);
  return { ...texts, revoked: keysIn(revoked.text) };
}

/** The file is either a text list of public keys or a binary KRL from `ssh-keygen -k`. */
export function keysIn(revoked: Buffer): string | Buffer {
  return revoked.subarray(0, 6).toString('latin1') === 'SSHKRL' ? revoked : decodeTextFile(revoked);
}

async function verifySigner(
  signed: SignedText,
  { by, signature }: { by: string; signature: string },
  cluster: string,
  pageOrigins: readonly string[],
): Promise<SignatureVerdict> {
  const verification = await verify(signed, by);
  if (verification.yes) {
    const { key } = verification;
    const fault = fidoFault(signature, key, pageOrigins);
    return fault === undefined ? { valid: true, proof: { principal: by, key } } : badSignature(fault);
  }
  if (/sshkey_check_revoked: (?!Key is revoked)/.test(verification.why)) {
    return unusable(
      `${revocationList(cluster)} is neither an ssh-keygen revocation list nor a list of keys.`,
    );
  }
  const anyKey = await verifyAnyKey(signed);
  if (!anyKey.yes) return badSignature(signatureFault(anyKey.why, signature));
  if (verification.why.includes('Key is revoked')) {
    return refused('RevokedKey', `The key ${anyKey.key} is revoked: sign with a different key.`);
  }
  return refuseKey(signed, { by, cluster, key: anyKey.key, why: verification.why });
}

/** Explains why a valid signature does not authenticate the name. */
async function refuseKey(
  signed: SignedText,
  { by, cluster, key, why }: { by: string; cluster: string; key: string; why: string },
): Promise<Refused> {
  const own = lineFault(why);
  if (own?.malformed)
    return unusable(`The allowed-signers file of ${cluster} is malformed: ${own.sentence}.`);
  if (own) {
    const advice = own.isOtherNamespace
      ? ' It is read-only, or listed for another purpose: ask an approver to decide.'
      : '';
    return refused('UnknownKey', `The key ${key} is not accepted: ${own.sentence}.${advice}`);
  }
  const owners = await principalsOf(signed);
  if (owners.names.length > 0) return refused('WrongSigner', wrongSigner(key, owners.names, by));
  const other = lineFault(owners.why);
  const advice = other ? other.sentence : 'sign with a listed key, or have this key added';
  return refused('UnknownKey', `The key ${key} is not in the allowed-signers file of ${cluster}: ${advice}.`);
}

function wrongSigner(key: string, owners: string[], by: string): string {
  const names = owners.slice(0, 3).map((name) => excerpt(name, 80));
  const pattern = owners.some((name) => /[*?!]/.test(name));
  const advice = pattern
    ? 'a pattern cannot verify a name; have the exact name added'
    : 'set "by" to your own name';
  return `The key ${key} belongs to ${names.join(', ')}, not to ${excerpt(by, 80)}: ${advice}.`;
}

function signatureFault(why: string, signature: string): string {
  if (why.includes('namespace does not match')) {
    return 'The signature has the wrong namespace: sign with `-n control-plane-recovery`.';
  }
  // For a passkey that signed other fields, ssh-keygen reports an invalid format.
  if (why.includes('incorrect signature') || fidoDetailsOf(signature)?.clientData !== undefined) {
    return 'The signature does not match these fields: a field was changed after signing or was not signed.';
  }
  return '"signature" is corrupt: copy all of it, from BEGIN to END.';
}

/**
 * Extracts ssh-keygen's error about a line of the allowed-signers file, without the path: `<path>:<line>: key has
 * expired: …`. A certificate for a different name is not an error in the line.
 */
function lineFault(
  stderr: string,
): { malformed: boolean; isOtherNamespace: boolean; sentence: string } | undefined {
  const [, line, complaint = ''] = /^\/\S+:(\d+): (.+)$/m.exec(stderr) ?? [];
  if (line === undefined || complaint.includes('not a listed principal')) return undefined;
  const malformed = /^(bad|invalid|missing|unexpected|unsupported|error|parse)/i.test(complaint);
  const older = complaint.includes('unknown key option')
    ? ' (ssh-keygen on the worker supports valid-after and valid-before only in OpenSSH 8.7 or newer)'
    : '';
  const isOtherNamespace = complaint.includes('signature namespace');
  return { malformed, isOtherNamespace, sentence: `line ${line}: ${complaint.trim().slice(0, 160)}${older}` };
}

function revocationList(cluster: string): string {
  return `The revoked-keys file of ${cluster} (approvers.revoked)`;
}

function badSignature(message: string): Refused {
  return refused('BadSignature', message);
}

/** For problems that invalidate every signature for the cluster. */
function unusable(message: string): Refused {
  return refused('SignersUnusable', `${message} No signature is accepted until this is fixed.`);
}

function refused(reason: SignatureRefusal, message: string): Refused {
  return { valid: false, refused: reason, sentence: message };
}

/**
 * Why a valid signature from a hardware key or a passkey does not count, or undefined. `ssh-keygen -Y verify` checks
 * none of this. A key created with `-O no-touch-required` signs for anyone who has the laptop, and a browser offers a
 * passkey to every port and subdomain of its host.
 */
function fidoFault(signature: string, key: string, pageOrigins: readonly string[]): string | undefined {
  const details = fidoDetailsOf(signature);
  if (!details) return undefined;
  if (!details.userPresent)
    return `The hardware key ${key} was not touched: use a key that requires a touch.`;
  if (details.clientData === undefined) return undefined;
  if (!details.userVerified)
    return `The passkey ${key} did not verify its user: use one that asks for a PIN, fingerprint or face.`;
  const { origin, crossOrigin } = jsonFields(details.clientData) ?? {};
  if (crossOrigin === true) return `The passkey ${key} was used in a frame of another site.`;
  if (pageOrigins.some((allowed) => allowed === origin)) return undefined;
  return `The passkey ${key} was used on ${excerpt(origin, 120)}, which is not the approvalPage.url of the worker's inventory.`;
}
