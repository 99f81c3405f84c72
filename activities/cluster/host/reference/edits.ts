import { diffArrays } from 'diff';
import { distance } from '../../../../domain/did-you-mean.ts';

/** Splits the comparison of two files into the smallest changes that a person would recognize. */

/** Replacing the characters from `start` to `end` with `text` reverts one change. */
export interface Edit {
  start: number;
  end: number;
  text: string;
  /** The lines or flags in the file and in the reference. */
  found: string[];
  expected: string[];
}

interface Line {
  text: string;
  start: number;
  end: number;
}

/** A run of lines that are only in the file, only in the reference, or in both. */
interface Part {
  removed: boolean;
  added: boolean;
  count: number;
}

/** Limits the comparison, which takes quadratic time. */
const MAX_CHANGED_LINES = 2000;

const MAX_SINGLE_LINES = 8;

/** Comments, blank lines and the order of a component's flags are ignored. */
export function editsBetween(current: string, reference: string): Edit[] {
  const [own, wanted] = [linesIn(current), linesIn(reference)];
  const parts: Part[] = diffArrays(own, wanted, {
    comparator: (one, other) => one.text === other.text,
    maxEditLength: MAX_CHANGED_LINES,
  }) ?? [
    { removed: true, added: false, count: own.length },
    { removed: false, added: true, count: wanted.length },
  ];
  alignWithBlocks(parts, own, wanted);
  const edits: Edit[] = [];
  let [found, expected, position]: [Line[], Line[], number] = [[], [], 0];
  for (const { added, removed, count } of parts) {
    if (removed) found = own.splice(0, count);
    else if (added) expected = wanted.splice(0, count);
    else {
      edits.push(...editsInHunk(found, expected, position));
      wanted.splice(0, count);
      [found, expected, position] = [[], [], own.splice(0, count).at(-1)?.end ?? position];
    }
  }
  return withMovedFlagsPaired([...edits, ...editsInHunk(found, expected, position)]);
}

/**
 * Aligns added and removed lines with the items of a YAML list. If such an item starts with the same line as the next
 * one, for example `- hostPath:`, the diff reports the rest of that item and the first line of the next. This function
 * shifts those lines up to the start of the item.
 */
function alignWithBlocks(parts: Part[], own: Line[], wanted: Line[]): void {
  const isCommon = (part: Part | undefined) => part !== undefined && !part.added && !part.removed;
  for (const [index, part] of parts.entries()) {
    const [before, after] = [parts[index - 1]!, parts[index + 1]!];
    if (!isCommon(before) || !isCommon(after)) continue;
    const lines = part.removed ? own : wanted;
    const start = parts
      .slice(0, index)
      .reduce((sum, one) => sum + ((part.removed ? one.added : one.removed) ? 0 : one.count), 0);
    const textAt = (position: number) => lines[position]!.text;
    let best = 0;
    for (let up = 1; up <= before.count && textAt(start - up) === textAt(start + part.count - up); up++)
      if (indentOf(textAt(start - up)) < indentOf(textAt(start - best))) best = up;
    before.count -= best;
    after.count += best;
  }
}

export function applyEdits(current: string, edits: Edit[]): string {
  // Edits at the same position keep their order.
  return edits
    .toSorted((one, other) => one.start - other.start || one.end - other.end)
    .reduceRight(
      (text, edit) => text.slice(0, edit.start) + edit.text + text.slice(edit.end),
      withFinalNewline(current),
    );
}

function withFinalNewline(text: string): string {
  return text === '' || text.endsWith('\n') ? text : `${text}\n`;
}

function linesIn(text: string): Line[] {
  return [...withFinalNewline(text).matchAll(/[^\n]*\n/g)]
    .map(({ 0: line, index }) => ({ text: line.trimEnd(), start: index, end: index + line.length }))
    .filter((line) => !/^\s*(#|$)/.test(line.text));
}

/** Pairs the similar lines. What lies between them was added or removed. */
function editsInHunk(found: Line[], expected: Line[], position: number): Edit[] {
  for (const [index, line] of found.entries()) {
    const match = expected.findIndex(({ text }) => isSimilar(line.text, text));
    if (match === -1) continue;
    return [
      ...unpaired(found.slice(0, index), expected.slice(0, match), position),
      ...byFlag(editOf([line], [expected[match]!], position)),
      ...editsInHunk(found.slice(index + 1), expected.slice(match + 1), line.end),
    ];
  }
  return unpaired(found, expected, position);
}

function unpaired(found: Line[], expected: Line[], position: number): Edit[] {
  const added = blocksOf(found);
  // A long gap is one mistake, such as a file that was cut off.
  const removed = expected.length > MAX_SINGLE_LINES ? [expected] : blocksOf(expected);
  const isReplaced = found.length === 1 && expected.length === 1;
  if (isReplaced && !(isFlag(found[0]!.text) && isFlag(expected[0]!.text)))
    return [editOf(found, expected, position)];
  return [
    ...removed.map((block) => editOf([], block, position)),
    ...added.flatMap((block) => byFlag(editOf(block, [], position))),
  ];
}

/** A YAML key stays together with what is nested in it. Flags and the settings of other formats stand alone. */
function blocksOf(lines: Line[]): Line[][] {
  const blocks: Line[][] = [];
  for (const line of lines) {
    const block = blocks.at(-1);
    if (block && belongsTo(block[0]!.text, line.text)) block.push(line);
    else blocks.push([line]);
  }
  return blocks;
}

function belongsTo(first: string, line: string): boolean {
  if (!/^\s*(- )?[\w./-]+:( |$)/.test(first)) return false;
  const isItemOfKey = first.endsWith(':') && !/^\s*- /.test(first) && /^\s*- /.test(line);
  return indentOf(line) > indentOf(first) || (indentOf(line) === indentOf(first) && isItemOfKey);
}

export function indentOf(line: string): number {
  return line.search(/\S|$/);
}

function editOf(found: Line[], expected: Line[], position: number): Edit {
  return {
    start: found[0]?.start ?? position,
    end: found.at(-1)?.end ?? position,
    text: expected.map(({ text }) => `${text}\n`).join(''),
    found: found.map(({ text }) => text),
    expected: expected.map(({ text }) => text),
  };
}

function isFlag(line: string): boolean {
  return /^\s*- ["']?--?\w/.test(line);
}

/** The flag or key that a line sets. */
export function keyOf(line: string): string {
  return /^\s*(?:- (?:\{ *)?)?["']?(--?[\w.-]+|[\w./-]+(?="?\s*[:=]))/.exec(line)?.[1] ?? line.trim();
}

export function isTypo(one: string, other: string): boolean {
  const tolerance = Math.min(3, Math.ceil(other.trim().length / 5));
  return Math.abs(one.trim().length - other.trim().length) <= tolerance
    ? distance(one.trim().slice(0, 500), other.trim().slice(0, 500)) <= tolerance
    : false;
}

function isSimilar(one: string, other: string): boolean {
  return keyOf(one) === keyOf(other) || isTypo(one, other) || isTypo(keyOf(one), keyOf(other));
}

function isOneFlag(lines: string[], others: string[]): boolean {
  return lines.length === 1 && others.length === 0 && isFlag(lines[0]!);
}

function withMovedFlagsPaired(edits: Edit[]): Edit[] {
  const missing = edits.filter(({ found, expected }) => isOneFlag(expected, found));
  const paired = new Set<Edit>();
  const moved = edits.map((edit) => {
    if (!isOneFlag(edit.found, edit.expected)) return edit;
    const match = missing.find((one) => !paired.has(one) && isSimilar(edit.found[0]!, one.expected[0]!));
    if (!match) return edit;
    paired.add(match);
    return { ...edit, text: match.text, expected: match.expected };
  });
  return moved.filter((edit) => !paired.has(edit) && edit.found.join() !== edit.expected.join());
}

const flagPattern = /(?<=[\s"'=])--[\w-]+(?:=[^\s"']*| [^\s"'$-][^\s"']*)?/g;

/** A variable or a unit's command has many flags on one line, and only one of them may be wrong. */
function byFlag(edit: Edit): Edit[] {
  const [[line = '', more], [wanted]] = [edit.found, edit.expected];
  const hasSameRest = wanted === undefined || withoutFlags(line) === withoutFlags(wanted);
  const isBalanced = line.split('"').length % 2 === 1;
  if (more !== undefined || !/^\s*\w+=.*--/.test(`${line}${wanted}`) || !hasSameRest || !isBalanced)
    return [edit];
  const own = [...line.matchAll(flagPattern)];
  const missing = (wanted?.match(flagPattern) ?? []).filter((flag) => !own.some(([one]) => one === flag));
  const changed = own
    .filter(([flag]) => !wanted?.match(flagPattern)?.some((one) => one === flag))
    .map(({ 0: flag, index }) => {
      const match = missing.findIndex((one) => isSimilar(flag, one));
      const expected = match === -1 ? [] : missing.splice(match, 1);
      const start = edit.start + index;
      return { start, end: start + flag.length, text: expected.join(''), found: [flag], expected };
    });
  const end = edit.start + line.replace(/"$/, '').length;
  const removed = missing.map((flag) => ({ start: end, end, text: ` ${flag}`, found: [], expected: [flag] }));
  return changed.length + removed.length === 0 ? [edit] : [...changed, ...removed];
}

function withoutFlags(line: string): string {
  return line.replaceAll(flagPattern, '').replaceAll(/[\s"]/g, '');
}
