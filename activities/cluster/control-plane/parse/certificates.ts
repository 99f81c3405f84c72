import type { CertificateFacts } from '../../../../domain/cluster/observation.ts';
import type { AlternativeNames } from '../../../../domain/runbooks/node-certificates/predicate.ts';
import { memoize } from '../../../../lib/memoize.ts';
import {
  Pkcs10CertificateRequest,
  SubjectAlternativeNameExtension,
  X509Certificate,
} from '../../../../lib/x509.ts';
import { redact, verbatim } from '../../../common/redact.ts';

const subjectAlternativeName = '2.5.29.17';

/** Undefined if the text is not a certificate. */
export function readCertificate(pem: string): CertificateFacts | undefined {
  return structuredClone(parsedCertificate(pem));
}

/** Every health check sees the same certificates again. */
const parsedCertificate = memoize(parseCertificate, 20_000);

function parseCertificate(pem: string): CertificateFacts | undefined {
  try {
    const certificate = new X509Certificate(pem);
    return {
      commonName: commonNameOf(certificate.subjectName.getField('CN')),
      organizations: certificate.subjectName.getField('O').map((one) => verbatim(one)),
      issuer: redact(certificate.issuer),
      notBefore: certificate.notBefore.toISOString(),
      notAfter: certificate.notAfter.toISOString(),
      serial: redact(certificate.serialNumber.toUpperCase(), 80),
    };
  } catch {
    return undefined;
  }
}

export interface CsrSubject {
  commonName: string;
  organizations: string[];
  hasSubjectAlternativeNames: boolean;
}

/** Takes a CSR's `spec.request` (base64-encoded PEM). Undefined if it cannot be parsed. */
export function readCsrSubject(base64: string): CsrSubject | undefined {
  try {
    const request = new Pkcs10CertificateRequest(Buffer.from(base64, 'base64').toString('utf8'));
    return {
      commonName: commonNameOf(request.subjectName.getField('CN')),
      organizations: request.subjectName.getField('O').map((one) => verbatim(one)),
      hasSubjectAlternativeNames: request.getExtension(subjectAlternativeName) !== null,
    };
  } catch {
    return undefined;
  }
}

/** Takes a CSR's `spec.request`. Unparsable input counts as a name of another type, which kubelets never request. */
export function readAlternativeNames(base64: string): AlternativeNames {
  try {
    const request = new Pkcs10CertificateRequest(Buffer.from(base64, 'base64').toString('utf8'));
    const found = [...request.extensions].filter(({ type }) => type === subjectAlternativeName);
    const names = found.flatMap((one) => new SubjectAlternativeNameExtension(one.rawData).names.items);
    const valuesOf = (wanted: string) =>
      names.flatMap(({ type, value }) => (type === wanted ? verbatim(value, 253) : []));
    const dnsNames = valuesOf('dns');
    const addresses = valuesOf('ip');
    return { dnsNames, addresses, others: names.length - dnsNames.length - addresses.length };
  } catch {
    return { dnsNames: [], addresses: [], others: 1 };
  }
}

/** Multiple common names are joined, so that they never match an expected name. */
function commonNameOf(names: string[]): string {
  return verbatim(names.join('+'));
}
