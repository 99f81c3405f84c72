import type { Random } from './fuzz.ts';

/** Each function returns a damaged copy of a valid input. */

export function truncate<T extends string | Buffer>(random: Random, input: T): T {
  const length = random.below(input.length);
  random.note(`truncated to ${length} of ${input.length}`);
  return (typeof input === 'string' ? input.slice(0, length) : input.subarray(0, length)) as T;
}

/** Overwrites bytes in place. `hotSpots` are the offsets of headers, which a uniform choice would rarely hit. */
export function overwrite(random: Random, input: Buffer, hotSpots: readonly number[] = []): Buffer {
  const isHot = hotSpots.length > 0 && random.below(4) > 0;
  const at = isHot ? random.pick(hotSpots) + random.below(32) : random.below(input.length);
  const flipped = (input[at] ?? 0) ^ (1 << random.below(8));
  const byte = random.pick([flipped, flipped, 0, 0x7f, 0x80, 0xff, random.below(256)]);
  const length = byte === flipped ? 1 : random.pick([1, 2, 4, 8, 16, 200]);
  random.note(`${length} bytes at ${at} set to ${byte}`);
  return Buffer.from(input).fill(byte, Math.min(at, input.length), Math.min(at + length, input.length));
}

/** Replaces an aligned block as a failing disk does: with zeros, with ones, or with another block of the file. */
export function replaceBlock(random: Random, input: Buffer, at: number, size: number): Buffer {
  const from = size * random.below(Math.floor(input.length / size));
  const content = random.pick(['zeros', 'ones', `the block at ${from}`]);
  random.note(`${size} bytes at ${at} replaced by ${content}`);
  const filler = { zeros: 0, ones: 0xff }[content] ?? input.subarray(from, from + size);
  return Buffer.from(input).fill(filler, at, Math.min(at + size, input.length));
}

const numbers = ['0', '-1', '99', '1e999', '0x10', '1.5', '4294967296', '999999999999999', '9'.repeat(400)];
const words = [
  ...numbers,
  '',
  'null',
  '[]',
  '{}',
  '[null]',
  '__proto__',
  'constructor',
  '\uFFFD',
  '\u001B[2J',
  '2026-13-45T99:99:99Z',
];
/** Repeated, these find recursion without a limit and regular expressions that backtrack. */
const syntax = ['[', '{"a":', '- ', ' ', '\n', '\t', '"', '\\', '/', ':', '=', 'a', '0', '*a ', '&a ', '!a '];

export function mutateText(random: Random, text: string): string {
  const patterns = { number: /\d+/g, word: /[\w.-]+/g, line: /.*\n|.+/g, character: /[^]/g };
  const unit = random.pick([...Object.keys(patterns), 'end']) as keyof typeof patterns | 'end';
  if (unit === 'end') return truncate(random, text);
  const parts = [...text.matchAll(patterns[unit])];
  const { 0: old, index } = parts.length > 0 ? random.pick(parts) : { 0: '', index: 0 };
  const written = random.pick([
    () => '',
    () => random.pick(unit === 'number' ? numbers : words),
    () => random.pick(unit === 'number' ? numbers : syntax),
    () => random.pick(parts)?.[0] ?? '',
    () => old + old,
    () => random.pick([old.slice(0, 20), ...syntax]).repeat(random.pick([3, 30, 300, 20_000])),
  ])();
  random.note(`${show(old)} at ${index} replaced by ${show(written)}`);
  return text.slice(0, index) + written + text.slice(index + old.length);
}

const junk: unknown[] = [
  null,
  true,
  0,
  -1,
  1.5,
  1e30,
  [],
  {},
  [null],
  [[]],
  [7],
  [{}],
  { a: null },
  { toString: 1 },
];

export type Path = string[];

/** The paths of all fields and items, at any depth. */
export function pathsIn(value: unknown): Path[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, one]) =>
    [[key]].concat(pathsIn(one).map((path) => [key].concat(path))),
  );
}

/** Sets the value at `path` in a copy. Undefined removes it. */
export function withValue<T>(value: T, [key, ...rest]: Path, replacement: unknown): T {
  if (key === undefined) return replacement as T;
  const entries = Object.entries(value as object)
    .map(([name, one]) => [name, name === key ? withValue(one, rest, replacement) : one])
    .filter(([, one]) => one !== undefined);
  return (Array.isArray(value) ? entries.map(([, one]) => one) : Object.fromEntries(entries)) as T;
}

/** Replaces or removes one field of parsed JSON or YAML, so that the damage gets past the syntax check. */
export function mutateValue<T>(random: Random, value: T, path = random.pick(pathsIn(value)) ?? []): T {
  const replacement = random.pick([undefined, random.pick(words), random.pick(junk), random.pick(junk)]);
  random.note(`${path.join('.')} set to ${show(replacement)}`);
  return withValue(value, path, replacement);
}

/** Applies `mutate` one to three times. */
export function repeatedly<T>(random: Random, input: T, mutate: (random: Random, input: T) => T): T {
  return Array.from({ length: 1 + random.below(3) }).reduce<T>((last) => mutate(random, last), input);
}

function show(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 60 ? `${text.slice(0, 40)}… (${text.length} characters)` : text;
}
