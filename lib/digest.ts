import { createHash } from 'node:crypto';
import canonicalize from 'canonicalize';

/**
 * Hexadecimal SHA-256 of the plan's canonical JSON (RFC 8785). It is independent of field order and can be verified in
 * any language.
 */
export function digestOf(plan: unknown): string {
  const text = canonicalize(plan);
  if (text === undefined) throw new TypeError('a plan must be JSON');
  return createHash('sha256').update(text).digest('hex');
}
