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
