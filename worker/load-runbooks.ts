import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { inspect } from 'node:util';
import { messageOf } from '../activities/common/failure.ts';
import type { Catalog, LoadedRunbook } from '../activities/scripted/catalog.ts';
import { scriptFilesOf } from '../domain/run/scripted/structure.ts';
import { runbooks as builtIn } from '../domain/runbooks/index.ts';
import { listOf } from '../domain/text.ts';
import { errorsIn } from './runbook-schema.ts';

/** `.ts` in a checkout, and `.js` in the package. */
const extension = extname(import.meta.filename);
const require = createRequire(import.meta.url);

/** Never throws: a broken module must not keep the worker from running the other runbooks. */
export function loadRunbooks(files: readonly string[] = []): Catalog {
  const errors: string[] = [];
  const custom = [...new Set(files)].flatMap((file) => {
    try {
      return loadModule(file).map(requireUnreservedName);
    } catch (error) {
      const line = /^:(\d+)/.exec(inspect(error).split(file)[1] ?? '')?.[1];
      const location = line ? `line ${line}: ` : '';
      errors.push(`${file} was not loaded: ${location}${messageOf(error)}`);
      return [];
    }
  });
  const runbooks = builtIn.flatMap(({ name, definition }) =>
    definition && !definition.repairsOutage ? loadModule(builtInFile(name)) : [],
  );
  for (const [name, same] of Map.groupBy(custom, (runbook) => runbook.name)) {
    if (same.length === 1) runbooks.push(...same);
    else errors.push(`${name} was not loaded: it is defined in ${listOf(same.map(({ file }) => file))}`);
  }
  return { runbooks, errors };
}

function builtInFile(name: string): string {
  const folder = name.replaceAll(/(?<=.)[A-Z]/g, '-$&').toLowerCase();
  return join(import.meta.dirname, `../domain/runbooks/${folder}/runbook${extension}`);
}

function requireUnreservedName(runbook: LoadedRunbook): LoadedRunbook {
  if (!Object.hasOwn(require(`../workflows/index${extension}`), runbook.name)) return runbook;
  throw new Error(`${runbook.name} is the name of a built-in workflow`);
}

/** The runbooks that a module exports, with their scripts. */
export function loadModule(file: string): LoadedRunbook[] {
  const source = readFileSync(file, 'utf8');
  const exported = [...new Set(Object.values(importModule(file)))].filter(isRunbook);
  if (exported.length === 0) throw new Error('it exports no runbook: export the result of defineRunbook');
  return exported.map((runbook) => {
    const errors = errorsIn(runbook.definition);
    if (errors.length > 0) throw new Error(errors.join('; '));
    const scripts = readScripts(runbook, dirname(realpathSync(file)));
    return Object.assign(
      { file, scripts, version: hash('sha256', JSON.stringify([source, scripts])) },
      runbook,
    );
  });
}

type Exported = Omit<LoadedRunbook, 'file' | 'scripts' | 'version'>;

function isRunbook(value: unknown): value is Exported {
  return typeof value === 'object' && value !== null && 'definition' in value && 'decide' in value;
}

/** The module gets this worker's own API, so it needs no node_modules, and cannot use that of another version. */
function importModule(file: string): object {
  const url = new URL(`../sdk/index${extension}`, import.meta.url).href;
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      specifier === 'control-plane-recovery' ? { url, shortCircuit: true } : next(specifier, context),
  });
  try {
    return require(file);
  } finally {
    hooks.deregister();
  }
}

function readScripts({ name, definition }: Exported, directory: string): Record<string, string> {
  const files = scriptFilesOf(definition);
  return Object.fromEntries(files.map((file) => [`${name}/${file}`, readScript(join(directory, file))]));
}

/** Bash would run the lines before a syntax error. Without Bash on this host, only the node checks that. */
function readScript(file: string): string {
  const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(readFileSync(file));
  if (text.trim() === '') throw new Error(`${file} is empty`);
  if (text.includes('\r\n')) throw new Error(`${file} has Windows line endings`);
  const { status, stderr } = spawnSync('bash', ['-n', '-O', 'extglob', file], { encoding: 'utf8' });
  if (status) throw new Error(stderr);
  return text;
}
