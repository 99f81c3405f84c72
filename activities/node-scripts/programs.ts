import { type Command, parse } from 'unbash';
import type { Platform } from '../../domain/platform/platform.ts';
import { codeOf, nodeScripts } from './scripts.ts';

const builtins = new Set(
  `. : [ break cd command compgen continue declare echo eval exec exit export false kill local mapfile printf read return set shift
   shopt test trap true umask unset wait`.split(/\s+/),
);
/** The scripts work without these. */
const optional = new Set(['chcon', 'ctr', 'ionice', 'logger', 'renice', 'restorecon']);
/** Commands that run another command, and how many operands come before it. */
const wrappers: Record<string, number> = { exec: 0, xargs: 0, timeout: 1 };

let inAllScripts: string[] | undefined;

/** The programs that a node must have, except kubectl or oc, which the scripts choose at run time. */
export function requiredPrograms({ hasOperators }: Platform): string[] {
  inAllScripts ??= nodeScripts.flatMap((name) => programsIn(codeOf(name)));
  // Scripts run kubeadm only where no operator does its work.
  const common = [...new Set(inAllScripts)].filter((name) => name !== 'kubeadm');
  return (hasOperators ? common : [...common, 'kubeadm']).toSorted();
}

/** The external commands that a script calls by name. */
export function programsIn(code: string): string[] {
  const called: string[] = [];
  const functions = new Set<string>();
  // Serializing visits every node, including substitutions, which the parser expands lazily.
  JSON.stringify(parse(code), (_key, node: { type?: string; name?: { value: string } } | undefined) => {
    if (node?.type === 'Function' && node.name) functions.add(node.name.value);
    if (node?.type === 'Command') called.push(...commandsIn(wordsOf(node as Command)));
    return node;
  });
  return [...new Set(called)].filter(
    (name) => /^[\w-]+$/.test(name) && !builtins.has(name) && !optional.has(name) && !functions.has(name),
  );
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
