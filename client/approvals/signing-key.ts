import { constants, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { exists } from '../../lib/files.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { runOpenSsh } from './run-openssh.ts';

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

/** The public key, as `ssh-ed25519 AAAA…`; undefined if it cannot be read without a passphrase. */
export async function publicKeyOf(context: Context, named: string | undefined): Promise<string | undefined> {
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
  const { code, stdout } = await runOpenSsh(context, 'ssh-add', ['-L']);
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
