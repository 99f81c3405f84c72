import { hash, X509Certificate } from 'node:crypto';

/** The SHA-256 of each certificate's public key, which stays the same when a CA certificate is renewed. */
export function authoritiesIn(bundle: string): string[] {
  const certificates = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const keys = certificates.map((pem) =>
    new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'der' }),
  );
  return [...new Set(keys.map((key) => hash('sha256', key)))];
}
