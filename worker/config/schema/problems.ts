import { type Alias, type Document, isMap, isScalar, type LineCounter, visit } from 'yaml';
import { z } from 'zod';
import { adviceOnKey } from '../../../domain/did-you-mean.ts';
import { curlyQuote } from '../../../domain/text-file.ts';
import { valueAt, writtenAt } from '../defaults.ts';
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
  /** Set if there is no inventory: the search found none, or the file that was named does not exist. */
  readonly reason: 'NoneFound' | 'FileMissing' | undefined;

  constructor(message: string, reason?: InventoryError['reason']) {
    super(message);
    this.reason = reason;
  }
}

/** A mistake that is repeated in every cluster of a fleet would otherwise scroll the first ones off the screen. */
const MAX_SHOWN = 20;

/** The message has one line per problem. */
export function inventoryError(file: string, problems: Problem[]): Error {
  const lines = problems
    .slice(0, MAX_SHOWN)
    .map(({ line, path, sentence }) => `${file}:${line}: ${path}${path && ': '}${sentence}`);
  if (problems.length > MAX_SHOWN) lines.push(`${file}: and ${problems.length - MAX_SHOWN} more`);
  return new InventoryError(lines.join('\n'));
}

export function isInventoryError(error: unknown): error is InventoryError {
  return error instanceof InventoryError;
}

/** A parsed file. `written` is its content, and `merged` the same with `defaults` applied. */
export interface Source {
  document: Document;
  lines: LineCounter;
  written: unknown;
  merged: unknown;
}

/** Returns all problems, sorted by line. A problem in `defaults` is listed once, however many clusters inherit it. */
export function describeIssues(error: z.ZodError, source: Source): Problem[] {
  const problems = error.issues
    .flatMap((issue) => describeIssue(issue, source.merged))
    .map(({ at, sentence }) => problemAt(source, at, sentence));
  const distinct = new Map(problems.map((problem) => [`${problem.path} ${problem.sentence}`, problem]));
  return [...distinct.values()].sort((a, b) => a.line - b.line);
}

export function problemAt({ document, lines, written }: Source, at: string[], sentence: string): Problem {
  const path = writtenAt(written, at);
  return { line: lineOf(document, lines, path), path: path.join('.'), sentence };
}

interface Described {
  at: string[];
  sentence: string;
}

function describeIssue(issue: z.core.$ZodIssue, merged: unknown): Described[] {
  const at = issue.path.map(String);
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey(at, key));
  if (issue.code === 'invalid_key') {
    return [{ at, sentence: `${issue.issues[0]?.message ?? 'expected a name'}, got '${at.at(-1)}'` }];
  }
  const expected =
    issue.code === 'invalid_type' && issue.message.startsWith('Invalid input')
      ? `expected ${describeType(issue.expected)}`
      : issue.message;
  return [{ at, sentence: `${expected}, ${found(valueAt(merged, at))}` }];
}

function describeType(type: string): string {
  return type === 'object' || type === 'record' ? 'a map of keys' : type;
}

function unknownKey(parent: string[], key: string): Described {
  return {
    at: [...parent, key],
    sentence: `unknown key; ${adviceOnKey(key, keysAt(inventorySchema, parent))}`,
  };
}

function found(value: unknown): string {
  if (value === undefined) return 'but the key is missing';
  if (value === null) return 'but it is empty';
  if (typeof value === 'object') return 'got a map or a list';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `got '${shorten(text)}'`;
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

/** The parser's errors about aliases have no position. Points to the alias that the error names, or else the first. */
export function aliasProblem(document: Document, lines: LineCounter, { message }: Error): Problem {
  const aliases: Alias[] = [];
  visit(document, { Alias: (_, alias) => void aliases.push(alias) });
  const alias = aliases.find(({ source }) => message.endsWith(`: ${source}`)) ?? aliases[0];
  const sentence = message.startsWith('Excessive alias count')
    ? 'the aliases expand to too many values; put shared settings under `defaults`'
    : `invalid YAML: ${message}`;
  return { line: lines.linePos(alias?.range?.[0] ?? 0).line || 1, path: '', sentence };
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
  // Zod drops this key from a map without reporting it.
  if (value === '__proto__') return `expected another name, ${got}`;
  return undefined;
}

/**
 * Lists schema keys for "did you mean" hints and for the test that every key is documented. User-defined keys appear
 * as `<name>`: `clusters.<name>.ssh.user`.
 */

/** Returns every key as a dotted path, including groups (`clusters.<name>.policy`). */
export function schemaKeys(schema: z.core.$ZodType, prefix = ''): string[] {
  const inner = unwrap(schema);
  if (inner instanceof z.ZodRecord) return schemaKeys(inner.valueType, `${prefix}.<name>`);
  if (!(inner instanceof z.ZodObject)) return [];
  return Object.entries<z.core.$ZodType>(inner.shape).flatMap(([key, value]) => {
    const path = prefix === '' ? key : `${prefix}.${key}`;
    return [path].concat(schemaKeys(value, path));
  });
}

/** Returns the keys allowed at a path. Empty for a record (any key is allowed) and for a scalar. */
function keysAt(schema: z.core.$ZodType, path: readonly PropertyKey[]): string[] {
  const inner = unwrap(schema);
  const [head, ...rest] = path;
  if (inner instanceof z.ZodRecord) return head === undefined ? [] : keysAt(inner.valueType, rest);
  if (!(inner instanceof z.ZodObject)) return [];
  if (head === undefined) return Object.keys(inner.shape);
  const next = (inner.shape as Record<string, z.core.$ZodType>)[String(head)];
  return next === undefined ? [] : keysAt(next, rest);
}

function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  const isWrapper =
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodExactOptional ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault;
  return isWrapper ? unwrap(schema.def.innerType) : schema;
}

/** Pairs the name of each cluster with that of the first one that has the same key. Clusters without a key are left out. */
export function duplicates<Cluster extends { name: string }>(
  clusters: readonly Cluster[],
  keyOf: (cluster: Cluster) => string | undefined,
): [name: string, first: string][] {
  return [...Map.groupBy(clusters, keyOf)].flatMap(([key, [first, ...others]]) =>
    key === undefined ? [] : others.map(({ name }): [string, string] => [name, first!.name]),
  );
}
