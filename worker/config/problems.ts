import { type Document, isMap, isScalar, type LineCounter, visit } from 'yaml';
import type { z } from 'zod';
import { curlyQuote } from '../../domain/text-file.ts';
import { adviceOnKey } from './did-you-mean.ts';
import { keysAt } from './schema-keys.ts';
import { inventorySchema } from './schema.ts';

/** One inventory error, with enough detail to fix it without the docs. */
export interface Problem {
  line: number;
  /** `clusters.prod-eu-1.masters.master-1.address` */
  path: string;
  /** `expected an IP address, got 'foo'` */
  sentence: string;
}

export class InventoryError extends Error {
  override name = 'InventoryError';
}

/** The message has one line per problem. */
export function inventoryError(file: string, problems: Problem[]): Error {
  const lines = problems.map(
    ({ line, path, sentence }) => `${file}:${line}: ${path}${path && ': '}${sentence}`,
  );
  return new InventoryError(lines.join('\n'));
}

export function isInventoryError(error: unknown): error is InventoryError {
  return error instanceof InventoryError;
}

/** Returns all problems, sorted by line. */
export function describeIssues(error: z.ZodError, document: Document, lines: LineCounter): Problem[] {
  return error.issues
    .flatMap((issue) => describeIssue(issue, document))
    .map(({ at, sentence }) => ({ line: lineOf(document, lines, at), path: at.join('.'), sentence }))
    .sort((a, b) => a.line - b.line);
}

interface Described {
  at: string[];
  sentence: string;
}

function describeIssue(issue: z.core.$ZodIssue, document: Document): Described[] {
  const at = issue.path.map(String);
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey(at, key));
  if (issue.code === 'invalid_key') {
    return [{ at, sentence: `${issue.issues[0]?.message ?? 'expected a name'}, got '${at.at(-1)}'` }];
  }
  const expected =
    issue.code === 'invalid_type' && issue.message.startsWith('Invalid input')
      ? `expected ${issue.expected === 'object' || issue.expected === 'record' ? 'a map of keys' : issue.expected}`
      : issue.message;
  return [{ at, sentence: `${expected}, ${found(document, at)}` }];
}

function unknownKey(parent: string[], key: string): Described {
  return {
    at: [...parent, key],
    sentence: `unknown key; ${adviceOnKey(key, keysAt(inventorySchema, parent))}`,
  };
}

function found(document: Document, path: string[]): string {
  const value: unknown = path.length === 0 ? document.toJS() : document.getIn(path);
  if (value === undefined) return 'but the key is missing';
  if (value === null) return 'but it is empty';
  if (typeof value === 'object') return 'got a map or a list';
  return `got '${shorten(typeof value === 'string' ? value : JSON.stringify(value))}'`;
}

/** Truncates long values, so that a token pasted on the wrong line does not leak into logs. */
function shorten(value: string): string {
  return value.length <= 64 ? value : `${value.slice(0, 24)}…' (${value.length} characters) '`;
}

/** Returns the line of the path, or of its deepest existing ancestor. */
function lineOf(document: Document, lines: LineCounter, path: string[]): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const segment of path) {
    if (!isMap(node)) break;
    const pair = node.items.find((item) => isScalar(item.key) && String(item.key.value) === segment);
    if (pair === undefined) break;
    if (isScalar(pair.key)) offset = pair.key.range?.[0] ?? offset;
    node = pair.value;
  }
  return lines.linePos(offset).line || 1;
}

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
