import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { PlatformName } from '../../domain/platform/platform.ts';
import { type NodeScriptName, nodeScripts } from '../../domain/run/node-scripts.ts';
import { releasedCode } from './released.ts';

export interface ScriptCall {
  runId: string;
  step: string;
  nonce: string;
  platform: PlatformName;
  args: string[];
  input: string;
  /** Shell arrays to define, by name. */
  arrays?: Record<string, string[]>;
  /** Multiplies the time limits of the script's commands. Default: 1. */
  timeoutFactor?: number;
  /** More data follows the script on its standard input. The script reads it from descriptor 7. */
  hasUpload?: boolean;
}

const activities = join(import.meta.dirname, '..');

/** The text of each script and library, by its path in `activities/`. Base names are unique. */
export const sources = new Map(
  globSync(['**/scripts/*.sh', 'shell/lib/**/*.sh'], { cwd: activities }).map((file) => [
    file,
    readFileSync(join(activities, file), 'utf8'),
  ]),
);

const paths = new Map([...sources.keys()].map((path) => [basename(path), path]));
const codes = new Map(nodeScripts.map((name) => [name, filesOf(name).map(readScript).join('')]));
const encoded = new Map<string, Buffer>();
const hashes = new Map<NodeScriptName, string>();

/** The paths of a script's files, in order: each library once, after those that it uses, and then the script. */
export function filesOf(name: NodeScriptName): string[] {
  return [...new Set(['prelude.sh', 'time-limits.sh', 'platform.sh', name].flatMap(withLibraries))];
}

/** The files that implement the platform functions for one platform. */
export function librariesOf(platform: PlatformName): string[] {
  return withLibraries(`${platform}.sh`);
}

function withLibraries(name: string): string[] {
  const path = paths.get(name) ?? name;
  return [...usedBy(readScript(path)).flatMap((library) => withLibraries(`${library}.sh`)), path];
}

function usedBy(text: string): string[] {
  return [...text.matchAll(/^# uses:(.*)/gm)].flatMap(([, names]) => names!.match(/\S+/g) ?? []);
}

/** SHA-256 of each assembled script. An approval covers this code; `docs/node-access.md` shows how to verify it. */
export function scriptHashes(): Record<NodeScriptName, string> {
  return Object.fromEntries(nodeScripts.map((name) => [name, hashOf(name)])) as Record<
    NodeScriptName,
    string
  >;
}

/** Each recheck needs all hashes, and the scripts are several megabytes together. */
function hashOf(name: NodeScriptName): string {
  const hash = hashes.get(name) ?? sha256(codeOf(name));
  hashes.set(name, hash);
  return hash;
}

/** The assembled script in this version. */
export function codeOf(name: NodeScriptName): string {
  const code = codes.get(name);
  if (code === undefined) throw new Error(`no node script ${name}`);
  return code;
}

/**
 * The script with this hash, from this version or an earlier release, because a run is completed or rolled back with
 * the approved scripts. Undefined if this worker does not have it.
 */
export function codeWithHash(name: NodeScriptName, hash: string | undefined): string | undefined {
  if (hash === undefined || !/^[0-9a-f]{64}$/.test(hash)) return undefined;
  if (hashOf(name) === hash) return codeOf(name);
  return releasedCode(name, hash);
}

/** The input for `bash -s`, in parts. It is one command group, so a truncated script does nothing. */
export function scriptInput(code: string, call: ScriptCall): Buffer[] {
  const input = Buffer.from(call.input, 'utf8').toString('base64');
  const variables = {
    CPR_RUN: call.runId,
    CPR_STEP: call.step,
    CPR_NONCE: call.nonce,
    CPR_PLATFORM: call.platform,
    CPR_INPUT: input,
    CPR_TIMEOUT_FACTOR: String(call.timeoutFactor ?? 1),
  };
  const head = [
    '{',
    ...Object.entries(variables).map(([variable, value]) => `${variable}=${quote(value)}`),
    ...Object.entries(call.arrays ?? {}).map(([name, words]) => `${name}=(${words.map(quote).join(' ')})`),
    `set -- ${call.args.map(quote).join(' ')}`,
    ...(call.hasUpload ? ['exec 7<&0'] : []),
    '',
  ].join('\n');
  return [Buffer.from(head), encode(code)];
}

/** Every health check sends 150 kB twice to each master, so the code is encoded once and is never copied. */
function encode(code: string): Buffer {
  const bytes = encoded.get(code) ?? Buffer.from(`${code}\n}\n`);
  encoded.set(code, bytes);
  return bytes;
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function quote(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

export function readScript(file: string): string {
  const text = sources.get(file);
  if (text === undefined) throw new Error(`no shell file ${file}`);
  return text;
}
