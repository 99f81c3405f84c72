import { constants, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeTextFile } from '../../domain/text-file.ts';
import type { CommandResult } from '../../lib/command-limits.ts';
import { exists } from '../../lib/files.ts';
import { runProcess } from '../../lib/process.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { cancelled } from '../terminal/interruptible.ts';
import type { StatementOptions } from './options.ts';

/** Without a terminal there is no passphrase prompt, but ssh-agent may still prompt its owner elsewhere. */
const TIMEOUT_MS = 60_000;

/**
 * Calls `work` with the signing key file: `--key`, `CPR_SIGNING_KEY`, or the only key in ssh-agent. The file may be the
 * public key of a key in the agent. If the agent has several keys, one must be specified.
 */
export async function withSigningKey<T>(
  context: Context,
  named: string | undefined,
  work: (file: string) => Promise<T>,
): Promise<T> {
  const file = namedKey(context, named);
  if (file !== undefined) return work(await readable(file));
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-key-'));
  const path = join(directory.path, 'agent.pub');
  await writeFile(path, `${await onlyAgentKey(context)}\n`);
  return await work(path);
}

/** Fails if there is no key to sign with, so that nobody answers prompts in vain. */
export async function requireSigningKey(context: Context, named: string | undefined): Promise<void> {
  await withSigningKey(context, named, async () => {});
}

/** The public key, as `ssh-ed25519 AAAA…`; undefined if it cannot be read without a passphrase. */
async function publicKeyOf(context: Context, named: string | undefined): Promise<string | undefined> {
  const file = namedKey(context, named);
  if (file === undefined) return onlyAgentKey(context).catch(() => undefined);
  const path = file.endsWith('.pub') ? file : `${file}.pub`;
  return readFile(path, 'utf8').catch(() => undefined);
}

const howToChoose =
  'Select a key with --key or CPR_SIGNING_KEY: a private key, or the .pub file of a key in ssh-agent.';

function namedKey({ io }: Context, named: string | undefined): string | undefined {
  const written = named ?? io.env['CPR_SIGNING_KEY'];
  if (!written) return undefined;
  return written.startsWith('~/') ? join(homedir(), written.slice(2)) : written;
}

async function readable(file: string): Promise<string> {
  if (await exists(file, constants.R_OK)) return file;
  throw failure('NoSigningKey', {
    what: `The key ${file} does not exist or cannot be read.`,
    next: howToChoose,
  });
}

async function onlyAgentKey(context: Context): Promise<string> {
  // Listing keys never prompts, and in a terminal ssh-add would print its own error if there is no agent.
  const unattended = { ...context, io: { ...context.io, interactive: false } };
  const { code, stdout } = await runOpenSsh(unattended, 'ssh-add', ['-L']);
  const keys = code === 0 ? stdout.split('\n').filter((line) => line !== '') : [];
  const [only] = keys;
  if (only !== undefined && keys.length === 1) return only;
  throw failure('NoSigningKey', {
    what:
      keys.length === 0
        ? 'A signature is required, but no key was specified and ssh-agent has no keys.'
        : `A signature is required, and ssh-agent has ${keys.length} keys: ${keys.map(commentOf).join(', ')}.`,
    next: howToChoose,
  });
}

function commentOf(key: string): string {
  const [type = '', , ...comment] = key.split(' ');
  return comment.join(' ') || type;
}

/**
 * Runs ssh-keygen or ssh-add. In a terminal, the tool prompts the user directly. Otherwise it is detached from the
 * terminal, so that a script fails instead of waiting for input. The returned stderr is empty in a terminal.
 */
export async function runOpenSsh(
  { io }: Context,
  command: string,
  argv: readonly string[],
  input = '',
): Promise<CommandResult> {
  const attended = io.interactive && io.live;
  return await runProcess([command, ...argv], {
    input,
    attended,
    env: io.env,
    signal: io.signal,
    timeoutMs: attended ? undefined : TIMEOUT_MS,
    // SIGTERM lets the tool restore the terminal after a passphrase prompt.
    kill: (child) => child.kill(),
  }).catch((error: NodeJS.ErrnoException) => {
    if (io.signal.aborted) throw cancelled('Canceled. Nothing was signed.');
    if (error.code !== 'ENOENT') throw error;
    throw failure('NotSigned', { what: `${command} is not installed.`, next: 'Install OpenSSH.' });
  });
}

type SignerOptions = Pick<StatementOptions, 'by' | 'key'> & { cluster: string };

/**
 * The signer's name, which must match the key's entry in the allowed-signers file. Uses `--by`, then `CPR_USER`, then
 * that file if the local inventory references it, and otherwise prompts.
 */
export async function signerName(context: Context, { cluster, by, key }: SignerOptions): Promise<string> {
  const { io } = context;
  const explicitName = by ?? io.env['CPR_USER'];
  if (explicitName) return explicitName;
  const file = (await context.inventory())?.allowedSigners?.get(cluster);
  const names = file === undefined ? [] : await namesOf(file, await publicKeyOf(context, key));
  const [only] = names;
  if (only !== undefined && names.length === 1) return only;
  const question = 'Your name, as listed in the allowed-signers file: ';
  const typed = io.interactive ? (await io.ask(question, io.signal))?.trim() : undefined;
  if (typed) return typed;
  throw failure('BadUsage', {
    what:
      names.length > 1
        ? `The allowed-signers file of ${cluster} lists this key for ${names.join(' and ')}.`
        : `${cluster} requires signed approvals, but the signer's name is unknown.`,
    where: file,
    next: 'Set the name with --by or CPR_USER, as listed in the allowed-signers file.',
  });
}

/** The principals that the file lists for this key, excluding patterns. */
async function namesOf(file: string, publicKey: string | undefined): Promise<string[]> {
  const blob = publicKey?.split(' ')[1]?.trim();
  const signers = await readFile(file).then(decodeTextFile, () => '');
  if (!blob) return [];
  const lines = signers
    .split('\n')
    .filter((line) => !line.trim().startsWith('#') && line.split(/\s+/).includes(blob));
  const principals = lines.flatMap((line) => /^\s*(?:"([^"]*)"|(\S+))/.exec(line)?.slice(1) ?? []);
  const names = principals.flatMap((list) => list?.split(',') ?? []);
  return [...new Set(names)].filter((name) => name !== '' && !/[*?!]/.test(name));
}
