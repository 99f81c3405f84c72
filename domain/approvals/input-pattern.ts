/** Describes the values that an activity's input may have. A function accepts the values for which it returns true. */
export type Pattern<T> = Predicate | (T extends object ? { [Key in keyof T]: Pattern<T[Key]> } : T);

type Predicate = (value: unknown) => boolean;

/** For a value that is known only during the run. The activity must check it against the cluster. */
export const anyValue: Predicate = () => true;

export function oneOf(patterns: readonly unknown[]): Predicate {
  return (value) => patterns.some((pattern) => matches(pattern, value));
}

/** A list whose entries are all among `values`. It may be empty. */
export function someOf(values: readonly string[]): Predicate {
  return (value) => Array.isArray(value) && value.every(oneOf(values));
}

/** An added or missing field is a mismatch. A field that is undefined counts as missing, as it does in JSON. */
export function matches(pattern: unknown, value: unknown): boolean {
  if (typeof pattern === 'function') return (pattern as Predicate)(value);
  if (!isObject(pattern) || !isObject(value)) return pattern === value;
  if (Array.isArray(pattern) !== Array.isArray(value)) return false;
  const keys = new Set([...Object.keys(pattern), ...Object.keys(value)]);
  return [...keys].every((key) => matches(ownField(pattern, key), ownField(value, key)));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** An inherited function, such as `constructor`, must not be mistaken for a predicate. */
function ownField(object: Record<string, unknown>, key: string): unknown {
  return Object.hasOwn(object, key) ? object[key] : undefined;
}
