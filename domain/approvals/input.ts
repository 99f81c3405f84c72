import { excerpt, invisible } from '../text.ts';

/**
 * Parses untrusted messages. These functions never throw: a signal can contain bytes, arrays, numbers or nothing,
 * and an exception would stall the run.
 */

/** Either the accepted message, or the reason it was refused and the input that was expected. */
export type Validation<T, Refusal extends string> =
  | { counts: T }
  | { refused: Refusal; sentence: string; expected: string; hint?: Hint };

/** Describes what `expected` contains for a person who sends messages without cpr: JSON to paste, or how to sign. */
export type Hint = 'payload' | 'signing';

/** JSON for copying and pasting. Backticks are escaped because they would end the surrounding Markdown code. */
export function pasteable(payload: Record<string, string>): string {
  return JSON.stringify(payload).replaceAll('`', String.raw`\u0060`);
}

/** One field per line. The Web UI cuts off long lines, and its update dialog needs a second Submit for other layouts. */
export function indented(json: string): string {
  return JSON.stringify(JSON.parse(json), null, 2).replaceAll('`', String.raw`\u0060`);
}

/** Undefined when it is not a plain object. */
export function fieldsOf(input: unknown): Record<string, unknown> | undefined {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return undefined;
  if (ArrayBuffer.isView(input) || input instanceof ArrayBuffer) return undefined;
  return input as Record<string, unknown>;
}

/** Undefined when the text is not JSON. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Undefined when the text is not a JSON object. */
export function jsonFields(text: string): Record<string, unknown> | undefined {
  return fieldsOf(tryParseJson(text));
}

export function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

/** A placeholder for a message that could not be decoded. */
export const unreadable = Object.freeze({ unreadablePayload: true });

/** Describes the first schema violation, if any. Unknown fields are errors because they may be misspellings. */
export function schemaError(
  fields: Record<string, unknown>,
  known: readonly string[],
  wanted: readonly string[],
) {
  const unknownFields = Object.keys(fields).filter((name) => !known.includes(name));
  if (unknownFields.length > 0) return `unknown field ${excerpt(unknownFields[0])}`;
  const absent = wanted.find((name) => fields[name] === undefined);
  if (absent !== undefined) return `${absent} is missing`;
  const wrong = known.find((name) => fields[name] !== undefined && typeof fields[name] !== 'string');
  if (wrong !== undefined) return `${wrong} must be a string`;
  const long = known.find((name) => textOf(fields[name]).length > maxLengthOf(name));
  return long === undefined ? undefined : `${long} is longer than ${maxLengthOf(long)} characters`;
}

/**
 * 1,000 characters are enough for a typed reason, and fifty such reasons fit in a history. A signature has about 1,600
 * characters for a 4,096-bit RSA key, and 11,000 for a 16,384-bit key with a certificate.
 */
function maxLengthOf(field: string): number {
  return field === 'signature' ? 16_000 : 1_000;
}

export function textOf(value: unknown): string {
  return typeof value === 'string' ? value.trim() : '';
}

/** True if the value is empty or still the example's placeholder. */
export function isBlank(value: unknown): boolean {
  const text = textOf(value).replaceAll(invisible, '').trim();
  return text === '' || /^<[^<>]*>$/.test(text);
}

/** Treats "Anna", "anna " and "Anna" with a zero-width space as the same person. */
export function sameName(left: string, right: string): boolean {
  return canonicalName(left) === canonicalName(right);
}

function canonicalName(name: string): string {
  return name.normalize('NFKC').replaceAll(invisible, '').trim().replaceAll(/\s+/g, ' ').toLowerCase();
}

/** Parses an ISO 8601 time with a zone to epoch milliseconds. `Date.parse` alone would accept "1" as a year. */
export function timeOf(value: unknown): number | undefined {
  const text = textOf(value);
  if (!/^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2}(\.\d+)?)?(Z|[+-]\d{2}:\d{2})$/.test(text)) return undefined;
  const time = Date.parse(text);
  return Number.isNaN(time) ? undefined : time;
}
