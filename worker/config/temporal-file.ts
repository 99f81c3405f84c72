import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { parse, TomlError } from 'smol-toml';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { curlyQuote, decodeTextFile } from '../../domain/text-file.ts';

/** A profile as written in `temporal.toml`. */
export interface WrittenProfile {
  path: string;
  /** The content of the whole file. */
  text: string;
  settings: Record<string, unknown>;
}

/** No profile was selected and the file has no `default`. Falls back to localhost, like the `temporal` CLI. */
export interface NoProfile {
  assumed: string;
}

export interface ProfileSearch {
  /** Defaults to `TEMPORAL_PROFILE`, then `default`. */
  profile?: string | undefined;
  /** The server address, if given on the command line. */
  address?: string | undefined;
  /** The profile set in the inventory. A profile selected by the user takes precedence. */
  inventoryProfile?: string | undefined;
  env: NodeJS.ProcessEnv;
}

/**
 * Finds the profile in the file that the `temporal` CLI reads; returns undefined if none is needed. Throws if the
 * selected profile, or the one in `TEMPORAL_CONFIG_FILE`, is missing: the wrong server would report no recoveries.
 */
export function findProfile(search: ProfileSearch): WrittenProfile | NoProfile | undefined {
  const { address, inventoryProfile, env } = search;
  const hasAddress = Boolean(address || env['TEMPORAL_ADDRESS']);
  const own = selectedProfile(search);
  const named = env['TEMPORAL_CONFIG_FILE'];
  const found = profileIn(named || defaultConfigPath(env), own || inventoryProfile || 'default');
  if ('settings' in found) return found;
  if (own) throw new Error(found.why);
  // An explicit server address, such as a practice server, does not need the inventory's profile.
  if (hasAddress) return undefined;
  if (inventoryProfile || named) throw new Error(found.why);
  return found.isFile
    ? { assumed: `no profile was selected, and "default" was not found: ${found.why}` }
    : undefined;
}

/** The profile that the user selected for this command or shell. */
export function selectedProfile({ profile, env }: ProfileSearch): string | undefined {
  return profile || env['TEMPORAL_PROFILE'];
}

function profileIn(
  path: string | undefined,
  name: string,
): WrittenProfile | { why: string; isFile: boolean } {
  const text = path && readText(path);
  if (!path || text === undefined) return { why: `${path ?? 'temporal.toml'} does not exist`, isFile: false };
  const profiles = profilesIn(path, text);
  const settings = fieldsOf(profiles[name]);
  if (settings && JSON.stringify(settings).includes('\uFFFD'))
    throw new Error(`${path} is not valid UTF-8: save the file as UTF-8`);
  if (settings) return { path, text, settings };
  const others = Object.keys(profiles).join(', ');
  const why = others === '' ? `${path} defines no profiles` : `${path} has no such profile, only ${others}`;
  return { why, isFile: true };
}

function readText(path: string): string | undefined {
  try {
    return decodeTextFile(readFileSync(path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function profilesIn(path: string, text: string): Record<string, unknown> {
  try {
    return fieldsOf(parse(text)['profile']) ?? {};
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const line = text.split('\n')[error.line - 1] ?? '';
    const why = curlyQuote.test(line) ? 'expected straight quotes' : error.message.split('\n')[0];
    throw new Error(`${path}:${error.line}: ${why}`, { cause: error });
  }
}

function defaultConfigPath({ HOME: home, XDG_CONFIG_HOME: config }: NodeJS.ProcessEnv): string | undefined {
  const isMac = process.platform === 'darwin';
  const usual = home && join(home, isMac ? 'Library/Application Support' : '.config');
  const directory = !isMac && config && isAbsolute(config) ? config : usual;
  return directory && join(directory, 'temporalio', 'temporal.toml');
}
