import { type Document, isScalar, type LineCounter, visit } from 'yaml';
import { curlyQuote } from '../../domain/text-file.ts';
import type { Problem } from './problems.ts';

/** Finds values mangled by an editor (curly quotes, wrong encoding). Such a path would never resolve. */
export function findMangledValues(document: Document, lines: LineCounter): Problem[] {
  const problems: Problem[] = [];
  visit(document, {
    Scalar: (_, { value, range }, parents) => {
      const sentence = typeof value === 'string' ? describeMangling(value) : undefined;
      if (sentence === undefined) return;
      const keys = parents.flatMap((parent) =>
        'key' in parent && isScalar(parent.key) ? [String(parent.key.value)] : [],
      );
      problems.push({ line: lines.linePos(range?.[0] ?? 0).line, path: keys.join('.'), sentence });
    },
  });
  return problems;
}

function describeMangling(value: string): string | undefined {
  const got = `got '${value.slice(0, 24)}'`;
  if (value.includes('\uFFFD')) return `expected UTF-8, ${got}: save the file as UTF-8`;
  if (curlyQuote.test(value.charAt(0))) return `expected straight quotes or none, ${got}`;
  return undefined;
}
