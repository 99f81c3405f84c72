import { certificateSecrets } from '../../../../domain/cluster/etcd/names.ts';
import type { CertificateFacts } from '../../../../domain/cluster/etcd/observation.ts';
import { certificateBlocks } from '../../../../lib/pem.ts';
import { SubjectAlternativeNameExtension, X509Certificate } from '../../../../lib/x509.ts';
import { verbatim } from '../../../common/redact.ts';
import type { SecretObject } from '../../../connections/objects/objects.ts';

/** These secrets also contain private keys. Only each certificate's addresses and dates leave this file. */

export function factsOfSecret(name: string, secret: SecretObject | undefined): CertificateFacts {
  return factsOf(name, secret?.data?.['tls.crt']);
}

/**
 * `etcd-all-certs` has the fields `<secret>.crt` and `<secret>.key`. A certificate without its key counts as missing.
 */
export function factsInAllCerts(node: string, secret: SecretObject | undefined): CertificateFacts[] {
  return certificateSecrets(node).map((name) => {
    const hasKey = (secret?.data?.[`${name}.key`] ?? '') !== '';
    return factsOf(name, hasKey ? secret?.data?.[`${name}.crt`] : undefined);
  });
}

function factsOf(name: string, base64: string | undefined): CertificateFacts {
  if (base64 === undefined || base64 === '') return { name, state: 'missing' };
  try {
    // The server's own certificate is the first of the chain.
    const [pem = ''] = certificateBlocks(Buffer.from(base64, 'base64').toString('utf8'));
    const certificate = new X509Certificate(pem);
    const names = certificate.getExtension(SubjectAlternativeNameExtension)?.names.items ?? [];
    return {
      name,
      state: 'present',
      addresses: names.filter(({ type }) => type === 'ip').map(({ value }) => verbatim(value, 60)),
      notBefore: certificate.notBefore.toISOString(),
      notAfter: certificate.notAfter.toISOString(),
    };
  } catch {
    return { name, state: 'unparsable' };
  }
}
