import pLimit from 'p-limit';
import { isReadOnly } from './allowed-signers.ts';
import { expiryNotice, type LineFault, refusalFault, revokedKey, shapeFault } from './line-faults.ts';
import { fingerprintsOf, revokedByKrl } from './public-keys.ts';
import { type SignerLine, signerLines } from './signer-line.ts';
import { type Trial, trialApprovals, type TryApproval } from './trial-approval.ts';

export interface JudgedLine extends SignerLine {
  fingerprint: string | undefined;
  /** Why nobody can use the line now. */
  fault?: LineFault;
  /** Set if the line works now, but not for long. */
  expiry?: LineFault;
  /** The line works now, and is not read-only. */
  approves: boolean;
}

/** `revocationFault` completes a sentence that starts with the name of the revocation file. */
export type Audit = { lines: JudgedLine[] } | { revocationFault: string };

const WARNING_DAYS = 30;
const CONCURRENCY = 4;
const STAND_IN = 'approver';

interface Context {
  tryApproval: TryApproval;
  fingerprints: Map<string, string>;
  isRevoked: (key: string) => boolean;
  /** The end of the period in which an expiry is reported. */
  horizon: Date;
}

/** Asks ssh-keygen whether each line would work for an approval. Throws if ssh-keygen cannot be run. */
export async function auditSigners(
  signers: string,
  revoked: string | Buffer,
  signal: AbortSignal,
): Promise<Audit> {
  const lines = signerLines(signers);
  const tryApproval = trialApprovals(signal);
  const flawless = { line: { prefix: `${STAND_IN} `, isAuthority: false }, name: STAND_IN };
  if (await tryApproval(flawless)) throw new Error('ssh-keygen refused a valid test signature');
  if (revoked.length > 0 && (await tryApproval({ ...flawless, revoked })))
    return { revocationFault: await revocationFault(revoked, signal) };
  const fingerprints = await fingerprintsOf(
    lines.map(({ key }) => key),
    signal,
  );
  const isRevoked = await revocations(fingerprints, revoked, signal);
  const context = {
    tryApproval,
    fingerprints,
    isRevoked,
    horizon: new Date(Date.now() + WARNING_DAYS * 86_400_000),
  };
  // ssh-keygen skips a malformed line and reads on, so no line affects another.
  return { lines: await pLimit(CONCURRENCY).map(lines, (line) => judge(line, context)) };
}

async function revocations(
  fingerprints: Map<string, string>,
  revoked: string | Buffer,
  signal: AbortSignal,
): Promise<Context['isRevoked']> {
  if (typeof revoked !== 'string') {
    const answers = await revokedByKrl([...fingerprints.keys()], revoked, signal);
    return (key) => answers.get(key) === true;
  }
  // `ssh-keygen -Q` reads only binary lists.
  const keys = signerLines(revoked).map(({ key }) => key);
  const listed = new Set((await fingerprintsOf(keys, signal)).values());
  return (key) => listed.has(fingerprints.get(key) ?? '');
}

async function revocationFault(revoked: string | Buffer, signal: AbortSignal): Promise<string> {
  const lines = typeof revoked === 'string' ? signerLines(revoked) : [];
  const readable = await fingerprintsOf(
    lines.map(({ key }) => key),
    signal,
  );
  const bad = lines.find(({ prefix, key }) => prefix.trim() !== '' || !readable.has(key));
  return bad
    ? `has something other than a public key on line ${bad.number}`
    : 'is not a valid revocation list';
}

async function judge(line: SignerLine, context: Context): Promise<JudgedLine> {
  const fingerprint = context.fingerprints.get(line.key);
  const refused = (fault: LineFault) => ({ ...line, fingerprint, fault, approves: false });
  const fault = shapeFault(line, fingerprint !== undefined);
  if (fault) return refused(fault);
  if (context.isRevoked(line.key)) return refused(revokedKey);
  const trial = trialOf(line);
  const accepted = { ...line, fingerprint, approves: !isReadOnly(line.text) };
  const expires = /valid-before/i.test(line.options);
  const later = expires ? await context.tryApproval({ ...trial, at: context.horizon }) : undefined;
  // Without a start date, a line that works later also works now. This halves the calls for a file full of end dates.
  if (expires && !later && !/valid-after/i.test(line.options)) return accepted;
  const now = await context.tryApproval(trial);
  if (now) return refused(refusalFault(line, now));
  return later ? { ...accepted, expiry: expiryNotice(line, WARNING_DAYS) } : accepted;
}

/** Names without quotes or negations cannot affect the result, so such lines share a trial if their options are equal. */
function trialOf(line: SignerLine): Trial {
  if (/^\s*\S*["!]/.test(line.prefix)) return { line, name: signerOf(line) };
  return { line: { ...line, prefix: `${STAND_IN} ${line.options} ` }, name: STAND_IN };
}

/** A name that should be able to sign under the line. */
function signerOf({ names: [name], patterns: [pattern = ''] }: SignerLine): string {
  return name ?? pattern.replaceAll(/[*?]/g, 'x');
}
