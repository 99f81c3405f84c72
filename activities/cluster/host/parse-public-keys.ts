import { createPublicKey, hash } from 'node:crypto';

/** The start of the SHA-256 of each key in DER. Undefined unless there is a key and all are valid. */
export function parsePublicKeys(text: string): string[] | undefined {
  const [, ...blocks] = text.split('-----BEGIN ');
  try {
    const keys = blocks.map((block) => createPublicKey(`-----BEGIN ${block}`));
    const sums = keys.map((key) => hash('sha256', key.export({ type: 'spki', format: 'der' })).slice(0, 12));
    return sums.length > 0 ? [...new Set(sums)].toSorted() : undefined;
  } catch {
    return undefined;
  }
}
