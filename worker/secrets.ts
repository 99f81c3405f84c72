const removed = '[secret removed]';

/**
 * The last filter before text reaches a log or Temporal. Removes only definite secrets (private keys, including base64
 * ones from kubeconfigs, and JSON Web Tokens), so that other evidence is unchanged.
 */
export function removeSecrets(text: string): string {
  return text
    .replace(/-----BEGIN ([A-Z ]*)PRIVATE KEY-----.*?(-----END \1PRIVATE KEY-----|$)/gs, removed)
    .replace(/\beyJ[\w-]{8,}\.eyJ[\w-]{8,}(\.[\w-]*)?/g, removed)
    .replace(/\bLS0tLS1CRUdJTi[A-Za-z0-9+/]{26,}={0,2}/g, (body) => (isPrivateKey(body) ? removed : body));
}

/** A base64 certificate has the same prefix. */
function isPrivateKey(base64: string): boolean {
  return Buffer.from(base64.slice(0, 40), 'base64').includes('PRIVATE KEY');
}

/** Results are JSON by contract, so a JSON round trip is lossless. Copies only if a secret was found. */
export function withoutSecrets<T>(result: T): T {
  if (result === undefined) return result;
  return JSON.stringify(result) === JSON.stringify(result, scrub)
    ? result
    : (JSON.parse(JSON.stringify(result, scrub)) as T);
}

function scrub(_key: string, value: unknown): unknown {
  return typeof value === 'string' ? removeSecrets(value) : value;
}
