import { isDeepStrictEqual } from 'node:util';
import { fieldsOf } from '../domain/approvals/input.ts';
import type { JsonPatch } from '../domain/overrides/rules.ts';

type Fields = Record<string, unknown>;

/**
 * Applies a JSON patch as the API server does. Undefined when a test fails or a path does not exist. A test for null
 * passes when the value is absent.
 */
export function patched<T>(object: T, patch: JsonPatch): T | undefined {
  const copy = structuredClone(object);
  for (const { op, path, value } of patch) {
    const names = path
      .split('/')
      .slice(1)
      .map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
    const last = names.pop() ?? '';
    const parent = names.reduce<unknown>(
      (at, name) => (Array.isArray(at) ? at[Number(name)] : fieldsOf(at)?.[name]),
      copy,
    );
    if (Array.isArray(parent)) {
      if (!appliesToList(parent, last, op, value)) return undefined;
      continue;
    }
    const holder = fieldsOf(parent);
    if (!holder || !applies(holder, last, op, value)) return undefined;
    if (op === 'remove') delete holder[last];
    if (op === 'add' || op === 'replace') holder[last] = structuredClone(value);
  }
  return copy;
}

function applies(holder: Fields, name: string, op: JsonPatch[number]['op'], value: unknown): boolean {
  const has = Object.hasOwn(holder, name);
  if (op === 'test') return isDeepStrictEqual(has ? holder[name] : null, value);
  return op === 'add' || has;
}

/** Modifies the list in place. `-` is the position after the last element. */
function appliesToList(list: unknown[], at: string, op: JsonPatch[number]['op'], value: unknown): boolean {
  const index = at === '-' ? list.length : Number(at);
  if (op === 'add') return index <= list.length && list.splice(index, 0, structuredClone(value)).length === 0;
  if (index >= list.length) return false;
  if (op === 'test') return isDeepStrictEqual(list[index], value);
  return list.splice(index, 1, ...(op === 'replace' ? [structuredClone(value)] : [])).length === 1;
}
