import { generateKeyPairSync, randomBytes, type webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  type JsonGeneralNames,
  type JsonName,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '../../../lib/x509.ts';

/** A certificate and its private key, both PEM (the key in PKCS #8). */
export interface KeyPair {
  cert: string;
  key: string;
}

/** A CA with its signing key. */
export interface Signer extends KeyPair {
  certificate: X509Certificate;
  signingKey: webcrypto.CryptoKey;
}

export interface Request {
  /** May be longer than the 64 characters that OpenSSL enforces: node-bootstrapper's has 73. */
  commonName: string;
  organizations?: readonly string[];
  use: readonly ('client' | 'server')[];
  dnsNames?: readonly string[];
  addresses?: readonly string[];
  /** Used by faults. Default validity: from a minute ago until the signer expires. */
  notBefore?: Date;
  notAfter?: Date;
}

/** Key algorithm of a signer. OpenShift's etcd operator signs only with RSA. */
export type KeyKind = 'EC' | 'RSA';

const CURVE = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNATURE = { ...CURVE, hash: 'SHA-256' } as const;
const RSA = {
  name: 'RSASSA-PKCS1-v1_5',
  modulusLength: 2048,
  publicExponent: new Uint8Array([1, 0, 1]),
  hash: 'SHA-256',
} as const;
const TEN_YEARS_MS = 3650 * 24 * 3600 * 1000;
/** Even with a shared clock, a certificate that becomes valid in the current second may be rejected. */
const BACKDATE_MS = 60_000;
const EXTENDED = { client: ExtendedKeyUsage.clientAuth, server: ExtendedKeyUsage.serverAuth } as const;

/** Creates a self-signed CA. */
export async function makeSigner(commonName: string, kind: KeyKind = 'EC'): Promise<Signer> {
  const keys = await crypto.subtle.generateKey(kind === 'RSA' ? RSA : CURVE, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: serial(),
    name: subject({ commonName, use: [] }),
    notBefore: new Date(Date.now() - BACKDATE_MS),
    notAfter: new Date(Date.now() + TEN_YEARS_MS),
    keys,
    signingAlgorithm: kind === 'RSA' ? RSA : SIGNATURE,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(
        KeyUsageFlags.digitalSignature | KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign,
        true,
      ),
    ],
  });
  const key = await privatePem(keys.privateKey);
  return { cert: pem(certificate), key, certificate, signingKey: keys.privateKey };
}

/** Loads an existing CA. */
export async function loadSigner({ cert, key }: KeyPair): Promise<Signer> {
  const [der] = PemConverter.decode(key);
  if (!der) throw new Error('The signer has no private key.');
  const certificate = new X509Certificate(cert);
  const algorithm = certificate.publicKey.algorithm.name === RSA.name ? RSA : CURVE;
  const signingKey = await crypto.subtle.importKey('pkcs8', der, algorithm, true, ['sign']);
  return { cert, key, certificate, signingKey };
}

/** Issues a leaf certificate with a new key. */
export async function issue(signer: Signer, request: Request): Promise<KeyPair> {
  const keys = await crypto.subtle.generateKey(CURVE, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: serial(),
    subject: subject(request),
    issuer: signer.certificate.subjectName,
    notBefore: request.notBefore ?? new Date(Date.now() - BACKDATE_MS),
    notAfter: request.notAfter ?? signer.certificate.notAfter,
    publicKey: keys.publicKey,
    signingKey: signer.signingKey,
    signingAlgorithm: signer.signingKey.algorithm.name === RSA.name ? RSA : SIGNATURE,
    extensions: leafExtensions(request),
  });
  return { cert: pem(certificate), key: await privatePem(keys.privateKey) };
}

/** Creates the service account token signing key: RSA, as in OpenShift. */
export function makeServiceAccountKey(): { publicKey: string; privateKey: string } {
  return generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
}

function leafExtensions({ use, dnsNames = [], addresses = [] }: Request): Extension[] {
  const names: JsonGeneralNames = [
    ...dnsNames.map((value) => ({ type: 'dns' as const, value })),
    ...addresses.map((value) => ({ type: 'ip' as const, value })),
  ];
  return [
    new BasicConstraintsExtension(false, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
    new ExtendedKeyUsageExtension(use.map((usage) => EXTENDED[usage])),
    ...(names.length > 0 ? [new SubjectAlternativeNameExtension(names)] : []),
  ];
}

function subject({ commonName, organizations = [] }: Request): JsonName {
  return [...organizations.map((name) => ({ O: [name] })), { CN: [commonName] }];
}

/** 16 random bytes; the first bit is clear, since a serial number is positive. */
function serial(): string {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}

function pem(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

async function privatePem(key: webcrypto.CryptoKey): Promise<string> {
  const der = await crypto.subtle.exportKey('pkcs8', key);
  return `${PemConverter.encode(der, 'PRIVATE KEY')}\n`;
}
