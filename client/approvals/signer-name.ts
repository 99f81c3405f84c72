import { readFile } from 'node:fs/promises';
import { decodeTextFile } from '../../domain/text-file.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import type { StatementOptions } from './options.ts';
import { publicKeyOf } from './signing-key.ts';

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
