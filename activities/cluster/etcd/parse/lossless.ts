/** Parsed JSON in which numbers are kept as strings. */
export type Lossless = string | boolean | null | Lossless[] | { [key: string]: Lossless };

type Reviver = (this: unknown, key: string, value: unknown, context?: { source?: string }) => unknown;

const keepDigits: Reviver = (_, value, context) =>
  typeof value === 'number' ? (context?.source ?? '') : value;

/** etcd IDs are 64-bit numbers, which lose precision in JavaScript. Throws on invalid JSON. */
export function parseLossless(text: string): Lossless {
  try {
    return JSON.parse(withoutLogLines(text), keepDigits) as Lossless;
  } catch (cause) {
    throw new Error('the response of etcd is truncated or is not JSON', { cause });
  }
}

export function listIn(value: Lossless | undefined): Lossless[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

export function textIn(value: Lossless | undefined): string {
  return typeof value === 'string' ? value : '';
}

/** Released scripts, which open runs may still use, mix etcdctl's log into its output. */
export function withoutLogLines(text: string): string {
  return text.replaceAll(/^\{"level":"\w+",.*$/gm, '');
}
