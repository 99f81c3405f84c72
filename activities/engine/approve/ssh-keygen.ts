import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OLDEST_OPENSSH, signatureNamespace } from '../../../domain/approvals/signed-fields.ts';
import type { CommandResult } from '../../../lib/command-limits.ts';
import { messageOf } from '../../common/failure.ts';
import { runBounded } from '../../connections/bounded-command.ts';

/** Paths of the files that ssh-keygen reads to check one signature. */
export interface SignatureFiles {
  /** The lines of the allowed-signers file that can authenticate the name. */
  proving: string;
  /** The complete allowed-signers file, used to find the key's owner. */
  all: string;
  signature: string;
  revoked?: string;
}

export type SignatureTexts = Omit<SignatureFiles, 'revoked'> & { revoked?: string | Buffer };

/**
 * Copies the texts to a private directory while `work` runs. The originals may be replaced between two ssh-keygen
 * calls, and are empty while `cp` overwrites them.
 */
export async function withSignatureFiles<T>(
  texts: SignatureTexts,
  work: (files: SignatureFiles) => Promise<T>,
): Promise<T> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-verify-'));
  const put = async (name: string, content: string | Buffer) => {
    const path = join(directory.path, name);
    await writeFile(path, content, { mode: 0o600, flag: 'wx' });
    return path;
  };
  const files: SignatureFiles = {
    proving: await put('proving', texts.proving),
    all: await put('all', texts.all),
    signature: await put('signature', texts.signature),
  };
  if (texts.revoked) files.revoked = await put('revoked', texts.revoked);
  return await work(files);
}

export interface SignedText {
  text: string;
  files: SignatureFiles;
  signal: AbortSignal;
}

export type KeygenResult = { yes: true; key: string } | { yes: false; why: string };

/** Verifies that the text was signed with an unrevoked key that belongs to `name`, now or `at` another time. */
export async function verify(
  { text, files, signal }: SignedText,
  name: string,
  at?: Date,
): Promise<KeygenResult> {
  const time = at === undefined ? [] : ['-O', `verify-time=${localTime(at)}`];
  const revocation = files.revoked === undefined ? [] : ['-r', files.revoked];
  const signer = ['-f', files.proving, '-I', name, ...revocation, ...time];
  // Without -vvv, ssh-keygen does not report that the key is revoked.
  const argv = ['-vvv', '-Y', 'verify', '-s', files.signature, '-n', signatureNamespace, ...signer];
  const result = await keygen(argv, text, signal);
  return parseResult(result, `Good "${signatureNamespace}" signature for ${name} with `);
}

/** YYYYMMDDHHMMSS. OpenSSH accepts times in UTC only since 9.1. */
function localTime(time: Date): string {
  const shifted = new Date(time.getTime() - time.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 19).replaceAll(/\D/g, '');
}

/** Verifies that the text was signed in our namespace, with any key. */
export async function verifyAnyKey({ text, files, signal }: SignedText): Promise<KeygenResult> {
  const argv = ['-Y', 'check-novalidate', '-s', files.signature, '-n', signatureNamespace];
  return parseResult(await keygen(argv, text, signal), `Good "${signatureNamespace}" signature with `);
}

/** The principals or patterns that the file lists for the key. */
export async function principalsOf({ files, signal }: SignedText): Promise<{ names: string[]; why: string }> {
  const result = await keygen(['-Y', 'find-principals', '-s', files.signature, '-f', files.all], '', signal);
  const lines = result.code === 0 ? result.stdout.split('\n').flatMap((line) => line.split(',')) : [];
  return { names: lines.filter((name) => name !== ''), why: result.stderr };
}

/**
 * Exit code and output must agree. The signer chooses the name, so the entire prefix is compared and only the text
 * after the name is parsed: `ED25519 key SHA256:…`, `ED25519-CERT key …`, `ED25519-SK key …`.
 */
function parseResult(result: CommandResult, prefix: string): KeygenResult {
  const line = result.stdout.split('\n').find((each) => each.startsWith(prefix)) ?? '';
  const key = /^[A-Z0-9-]+ key (SHA256:[A-Za-z0-9+/]{43})$/.exec(line.slice(prefix.length))?.[1];
  if (result.code === 0 && key !== undefined) return { yes: true, key };
  return { yes: false, why: result.stderr };
}

const TIMEOUT_MS = 8_000;
const OUTPUT_BYTES = 64 * 1024;

/** Throws if ssh-keygen cannot be run or times out. */
export async function keygen(args: string[], input: string, signal: AbortSignal): Promise<CommandResult> {
  const result = await runBounded(['ssh-keygen', ...args], input, {
    timeoutMs: TIMEOUT_MS,
    stdoutBytes: OUTPUT_BYTES,
    signal,
  });
  if (result.cut !== undefined) throw new Error(`ssh-keygen was stopped: ${result.cut}`);
  // RHEL 8 ships OpenSSH 8.0, which does not support signatures and prints its usage instead.
  if (result.code !== 0 && /unknown option -- Y|^usage: ssh-keygen/m.test(result.stderr))
    throw new Error(tooOld);
  return result;
}

const tooOld = `ssh-keygen is too old to verify signatures; install OpenSSH ${OLDEST_OPENSSH} or newer on the worker, or run the worker from its container image`;

/** Returns why this host cannot verify signatures, or undefined if it can. */
export async function signatureCheckFault(signal: AbortSignal): Promise<string | undefined> {
  try {
    // A recent ssh-keygen reports a missing file; an old one rejects the operation.
    await keygen(['-Y', 'find-principals'], '', signal);
    return undefined;
  } catch (error) {
    return hostFault(error);
  }
}

/** Completes "on the worker …:". */
export function hostFault(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT') return 'ssh-keygen is not installed; install OpenSSH on the worker';
  return messageOf(error);
}
