import type { z } from 'zod';
import { tryParseJson } from '../../../domain/approvals/input.ts';
import { redact } from '../../common/redact.ts';

/** The result of a node script, by key. A value may contain any bytes. */
export type Values = Readonly<Record<string, string>>;

/** These helpers throw an Error that names the key. */

export function requireValue(values: Values, key: string): string {
  const value = values[key];
  if (value === undefined) throw new Error(`the node script did not return ${key}`);
  return value;
}

export function count(text: string, key: string): number {
  if (!/^\d{1,15}$/.test(text.trim()))
    throw new Error(`${redact(key, 40)}: expected a number, got '${redact(text, 40)}'`);
  return Number(text.trim());
}

export function hash(text: string, key: string): string {
  if (!/^[0-9a-f]{64}$/.test(text)) throw new Error(`${key}: expected a SHA-256, got '${redact(text, 40)}'`);
  return text;
}

export function time(text: string, key: string): string {
  const ms = Date.parse(text);
  if (Number.isNaN(ms)) throw new Error(`${key}: expected a time, got '${redact(text, 40)}'`);
  return new Date(ms).toISOString();
}

/** Converts milliseconds since the epoch to ISO 8601. */
export function isoTime(ms: number, key: string): string {
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) throw new Error(`${key}: not a valid time`);
  return date.toISOString();
}

export function json<T>(text: string, key: string, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(tryParseJson(text));
  if (!parsed.success) throw new Error(`${key}: the JSON is truncated or has an unexpected form`);
  return parsed.data;
}

/** The non-empty lines. */
export function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
}

/** Converts a value in seconds since the epoch to milliseconds. */
export function epochMs(values: Values, key: string): number {
  const text = requireValue(values, key);
  if (!/^\d{1,12}\.\d+$/.test(text)) throw new Error(`${key}: expected a time, got '${redact(text, 40)}'`);
  return Math.floor(Number(text) * 1000);
}

/** The keys `name.0`, `name.1` and so on that are present. */
export function numbered(values: Values, name: string): string[] {
  const keys: string[] = [];
  while (values[`${name}.${keys.length}`] !== undefined) keys.push(`${name}.${keys.length}`);
  return keys;
}
