import {
  Document,
  isMap,
  isScalar,
  type Pair,
  parseDocument,
  Scalar,
  stringify,
  visit,
  type YAMLMap,
} from 'yaml';
import type { WrittenText } from './written-text.ts';

/**
 * Edits individual values in a YAML file and preserves every other character. The parser is used only to locate values,
 * because its serializer would fold lines, move comments and change quotes. Unsupported syntax throws, and the caller
 * verifies the whole result.
 */

type Path = readonly string[];
export type Value = string | number | boolean | { [key: string]: Value };

const defaultIndent = 2;

/** Sets a value, creating missing parent maps. */
export function setIn(text: WrittenText, path: Path, value: Value): WrittenText {
  const { plain } = text;
  const document = parse(plain);
  const root = document.contents;
  if (root === null) return insertLines(text, plain.length, inBlock(nested(path, value), 0, indentIn(plain)));
  let map: unknown = root;
  for (const [depth, key] of path.entries()) {
    if (!isMap(map)) throw unexpected(path.slice(0, depth));
    const pair = findPair(map, key);
    const rest = path.slice(depth + 1);
    if (!pair) return addPair(text, map, { [key]: nested(rest, value) });
    if (isEmpty(pair)) return fillPair(text, map, pair, nested(rest, value));
    if (rest.length === 0) return replaceScalar(text, pair.value, value, path);
    map = pair.value;
  }
  throw unexpected(path);
}

/** Removes a key with its value and nested comments. */
export function deleteIn(text: WrittenText, path: Path): WrittenText {
  const { plain } = text;
  const map = parse(plain).getIn(path.slice(0, -1));
  const pair = isMap(map) ? findPair(map, path.at(-1) ?? '') : undefined;
  if (!isMap(map) || !pair) throw unexpected(path);
  if (map.flow) {
    const next = map.items[map.items.indexOf(pair) + 1];
    const last = map.items[map.items.indexOf(pair) - 1];
    if (next) return text.replace(startOf(pair), startOf(next), '');
    return text.replace(last ? endOf(last) : startOf(pair), endOf(pair), '');
  }
  const { start, end } = linesOf(plain, pair);
  if (map.items.length > 1) return text.replace(start, end, '');
  // Leave `{}` so that the parent remains a map.
  return text.replace(start, end, `${' '.repeat(columnOf(plain, pair))}{}\n`);
}

function parse(plain: string): Document {
  const document = parseDocument(plain);
  if (document.errors[0]) throw document.errors[0];
  return document;
}

function nested(path: Path, value: Value): Value {
  return path.toReversed().reduce<Value>((inner, key) => ({ [key]: inner }), value);
}

function findPair(map: YAMLMap, key: string): Pair | undefined {
  return map.items.find((pair) => isScalar(pair.key) && String(pair.key.value) === key);
}

/** `key:` with nothing after it. */
function isEmpty({ value }: Pair): boolean {
  return value === null || (isScalar(value) && value.value === null && !value.source);
}

function replaceScalar(text: WrittenText, node: unknown, value: Value, path: Path): WrittenText {
  if (!isScalar(node) || !node.range || typeof value === 'object' || node.anchor) throw unexpected(path);
  const scalar = new Scalar(value);
  if (node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE') scalar.type = node.type;
  return text.replace(node.range[0], node.range[1], stringify(scalar, { lineWidth: 0 }).trimEnd());
}

function fillPair(text: WrittenText, map: YAMLMap, pair: Pair, value: Value): WrittenText {
  if (map.flow || typeof value !== 'object') {
    const colon = text.plain.indexOf(':', endOfKey(pair)) + 1;
    return text.replace(colon, colon, ` ${inFlow(value)}`);
  }
  const indent = indentIn(text.plain);
  const lines = inBlock(value, columnOf(text.plain, pair) + indent, indent);
  return insertLines(text, linesOf(text.plain, pair).end, lines);
}

function addPair(text: WrittenText, map: YAMLMap, added: { [key: string]: Value }): WrittenText {
  const last = map.items.at(-1);
  if (map.flow || !last) {
    const start = (map.range?.[0] ?? 0) + 1;
    return text.replace(start, start, ` ${inFlow(added).slice(2, -2)}${last ? ',' : ' '}`);
  }
  const lines = inBlock(added, columnOf(text.plain, last), indentIn(text.plain));
  return insertLines(text, linesOf(text.plain, last).end, lines);
}

function insertLines(text: WrittenText, at: number, lines: string): WrittenText {
  const isLineStart = at === 0 || text.plain[at - 1] === '\n';
  return text.replace(at, at, isLineStart ? lines : `\n${lines}`);
}

function inBlock(value: Value, column: number, indent: number): string {
  const document = new Document(value);
  // Use flow style, as in the docs: `master-0: { address: 10.0.0.11 }`.
  visit(document, { Map: (_, map) => void (map.flow = map !== document.contents && map.has('address')) });
  const lines = document.toString({ lineWidth: 0, indent }).trimEnd().split('\n');
  return lines.map((line) => `${' '.repeat(column)}${line}\n`).join('');
}

function inFlow(value: Value): string {
  return stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trimEnd();
}

/**
 * Returns the range of a block key: its own line and the more deeply indented lines below. Includes nested comments,
 * but not comments that precede the next key or trailing blank lines.
 */
function linesOf(plain: string, pair: Pair): { start: number; end: number } {
  const column = columnOf(plain, pair);
  let end = nextLine(plain, endOfKey(pair));
  let isBeforeNext = false;
  for (let at = end; at < plain.length; at = nextLine(plain, at)) {
    const line = plain.slice(at, nextLine(plain, at));
    const isDeeper = line.search(/[^ ]/) > column;
    if (line.trim() === '') continue;
    const isComment = line.trim().startsWith('#');
    if (!isComment && !isDeeper) break;
    isBeforeNext = isComment && (isBeforeNext || !isDeeper);
    if (!isBeforeNext) end = nextLine(plain, at);
  }
  return { start: lineStart(plain, startOf(pair)), end };
}

function nextLine(plain: string, at: number): number {
  const found = plain.indexOf('\n', at);
  return found === -1 ? plain.length : found + 1;
}

function lineStart(plain: string, at: number): number {
  return plain.lastIndexOf('\n', at - 1) + 1;
}

function columnOf(plain: string, pair: Pair): number {
  return startOf(pair) - lineStart(plain, startOf(pair));
}

/** Detects the file's indentation width. */
function indentIn(plain: string): number {
  return /^ +(?=[^\s#])/m.exec(plain)?.[0].length ?? defaultIndent;
}

function startOf({ key }: Pair): number {
  return isScalar(key) ? (key.range?.[0] ?? 0) : 0;
}

function endOfKey({ key }: Pair): number {
  return isScalar(key) ? (key.range?.[1] ?? 0) : 0;
}

function endOf(pair: Pair): number {
  const { range } = (pair.value ?? {}) as { range?: [number, number, number] };
  return range?.[1] ?? endOfKey(pair) + 1;
}

function unexpected(path: Path): Error {
  return new Error(`${path.join('.') || 'the file'} uses YAML syntax that cannot be edited automatically`);
}
