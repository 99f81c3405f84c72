import { hash, X509Certificate } from 'node:crypto';

/** The text of each certificate in a bundle, whether or not it is valid or complete. */
export function certificateBlocks(text: string): string[] {
  return text.match(/-----BEGIN CERTIFICATE-----.*?(?:-----END CERTIFICATE-----|(?=-----BEGIN )|$)/gs) ?? [];
}

/** The first certificate in the text, or undefined if it is missing or damaged. */
export function parsePem(text: string | Buffer): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(text);
    // OpenSSL parses a certificate even if its dates are invalid. `validFromDate` and `validToDate` can then have
    // arbitrary values, so the texts are checked.
    const hasDates = !Number.isNaN(Date.parse(certificate.validFrom) + Date.parse(certificate.validTo));
    return hasDates ? certificate : undefined;
  } catch {
    return undefined;
  }
}

/** Leaves out damaged certificates. */
export function certificatesIn(bundle: string): X509Certificate[] {
  return certificateBlocks(bundle).flatMap((block) => parsePem(block) ?? []);
}

/** The SHA-256 of each public key in a CA bundle. Unlike a fingerprint, it stays the same after a renewal. */
export function authoritiesIn(bundle: string): string[] {
  const keys = certificatesIn(bundle).map(({ publicKey }) =>
    publicKey.export({ type: 'spki', format: 'der' }),
  );
  return [...new Set(keys.map((key) => hash('sha256', key)))];
}
