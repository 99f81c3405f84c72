import { parsePolicy, policyHeader, policyKeys, policyWords } from './audit-policy.ts';
import { indentOf, isTypo, keyOf } from './edits.ts';

/** A parser reports a mistake a few lines before or after it. */
const LINES_AROUND = 3;
const MAX_INDENT = 12;

/**
 * No installer writes an audit policy, so an invalid one is compared with the valid policy that differs from it in one
 * line. Undefined if there is none, or if there are several, because cpr must not guess what is audited.
 */
export function nearestValidPolicy(text: string): string | undefined {
  const parsed = parsePolicy(text, 'lenient');
  if ('policy' in parsed) return undefined;
  const lines = text.split('\n');
  const near = [...lines.keys()].filter((index) => Math.abs(index + 1 - parsed.line) <= LINES_AROUND);
  const corrected = validPolicies([
    ...near.flatMap((index) => correctionsOf(lines[index]!).map((line) => lines.with(index, line))),
    ...Object.entries(policyHeader).map(([key, value]) => [`${key}: ${value}`].concat(lines)),
  ]);
  const found =
    corrected.length > 0
      ? corrected
      : validPolicies(
          near.filter((index) => isForeign(lines, index)).map((index) => lines.toSpliced(index, 1)),
        );
  return found.length === 1 ? found[0] : undefined;
}

/** One text for each distinct policy. */
function validPolicies(candidates: string[][]): string[] {
  const byPolicy = new Map<string, string>();
  for (const text of new Set(candidates.map((lines) => lines.join('\n')))) {
    const parsed = parsePolicy(text, 'strict');
    const policy = 'policy' in parsed ? JSON.stringify(parsed.policy) : undefined;
    // With less indentation, an item of a list would swallow the items below it.
    if (policy && !policy.includes(' -') && !byPolicy.has(policy)) byPolicy.set(policy, text);
  }
  return [...byPolicy.values()];
}

/** The line with other spacing, with a word spelled correctly, or without the sign that makes it a comment. */
function correctionsOf(line: string): string[] {
  const key = keyOf(line);
  const spellings = [...line.matchAll(/[\w./]+/g)]
    .filter(([word]) => !policyWords.includes(word))
    .flatMap(({ 0: word, index }) =>
      policyWords
        .filter((known) => isMisspelling(word, known))
        .map((known) => line.slice(0, index) + known + line.slice(index + word.length)),
    );
  // With more indentation, any other line would become a part of the value above it.
  const isEntry = /^\s*(- |\w+:( |$))/.test(line);
  const indentations = Array.from(
    { length: isEntry ? MAX_INDENT : 0 },
    (_, count) => ' '.repeat(count) + line.trim(),
  );
  return [
    ...spellings,
    ...Object.entries(policyHeader).flatMap(([name, value]) => (name === key ? `${name}: ${value}` : [])),
    line.replace(/^(\s*)-(?=\S)/, '$1- '),
    line.replace(/^([\s-]*\w+)\s*:\s*(?=\S)/, '$1: '),
    line.replace(/^(\s*)# ?/, '$1'),
    ...indentations,
  ];
}

function isMisspelling(word: string, known: string): boolean {
  const [one, other] = [word.toLowerCase(), known.toLowerCase()];
  return isTypo(one, other) || one.split('').toSorted().join() === other.split('').toSorted().join();
}

/** A setting of another kind of file. Without it, exactly the same requests are audited. */
function isForeign(lines: string[], index: number): boolean {
  const [line = '', next = ''] = lines.slice(index);
  const [, key] = /^[\s-]*([\w.-]+)(?:=|:(?: |$))/.exec(line) ?? [];
  const startsRule = line.trim().startsWith('-') && next.trim() !== '' && indentOf(next) > indentOf(line);
  return key !== undefined && !startsRule && !policyKeys.some((known) => isMisspelling(key, known));
}
