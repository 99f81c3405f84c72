import { z } from 'zod';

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
export function keysAt(schema: z.core.$ZodType, path: readonly PropertyKey[]): string[] {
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
