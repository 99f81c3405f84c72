import { type Command, parse } from 'unbash';
import { type Platform, platformNames } from '../../domain/platform/platform.ts';
import { librariesOf, sources } from './scripts.ts';

const builtins = new Set(
  `. : [ break cd command compgen continue declare echo eval exec exit export false kill local mapfile printf read return set shift
   shopt test trap true umask unset wait`.split(/\s+/),
);
/** The scripts work without these, or call them only where they are in use. */
const optional = new Set([
  'chcon',
  'ctr',
  'md5sum',
  'rpm',
  'podman',
  'skopeo',
  'ionice',
  'logger',
  'renice',
  'restorecon',
  'containerd',
  'swapoff',
  'swapon',
]);
/** Commands that run another command, and how many operands come before it. */
const wrappers: Record<string, number> = { exec: 0, xargs: 0, timeout: 1 };

/** `time-limits.sh` defines functions with the names of these programs, and still runs the programs. */
const shadowed = new Set(['curl', 'timeout']);

/** The programs that a node must have, except kubectl or oc, which the scripts choose at run time. */
export function requiredPrograms({ name }: Platform): string[] {
  const unused = platformNames.filter((other) => other !== name).flatMap(librariesOf);
  // A blank machine's programs are checked when it is inspected.
  const isUnused = (file: string, text: string) => unused.includes(file) || text.includes('blank::');
  return programsIn(...[...sources].flatMap(([file, text]) => (isUnused(file, text) ? [] : text))).toSorted();
}

/** The external commands that a script made of these files calls by name. */
export function programsIn(...files: string[]): string[] {
  const names = files.map(namesIn);
  const functions = new Set(names.flatMap(({ defined }) => defined)).difference(shadowed);
  return [...new Set(names.flatMap(({ called }) => called))].filter(
    (name) => /^[\w-]+$/.test(name) && !builtins.has(name) && !optional.has(name) && !functions.has(name),
  );
}

type Names = Record<'called' | 'defined', string[]>;

/** Parsing blocks the worker, so it is not repeated for every node. */
const parsed = new Map<string, Names>();

function namesIn(code: string): Names {
  const cached = parsed.get(code);
  if (cached) return cached;
  const { called, defined }: Names = { called: [], defined: [] };
  // Serializing visits every node, including substitutions, which the parser expands lazily.
  JSON.stringify(parse(code), (_key, node: { type?: string; name?: { value: string } } | undefined) => {
    if (node?.type === 'Function' && node.name) defined.push(node.name.value);
    if (node?.type === 'Command') called.push(...commandsIn(wordsOf(node as Command)));
    return node;
  });
  parsed.set(code, { called, defined });
  return { called, defined };
}

function wordsOf({ name, suffix }: Command): string[] {
  return [name, ...suffix].flatMap((word) => (word?.type === 'Word' ? [word.value] : []));
}

function commandsIn([name, ...args]: string[]): string[] {
  if (name === undefined) return [];
  const operands = wrappers[name];
  if (operands === undefined) return [name];
  return [name, ...commandsIn(args.filter((word) => !word.startsWith('-')).slice(operands))];
}
