import type { X509Certificate } from 'node:crypto';
import { clientCertificate, type Handshake, parseAddress, probeTls, type TlsSettings } from './tls.ts';

/** The actual cause of a Temporal connection failure. The SDK reports the same error for all of them. */
export interface TemporalFault {
  /** Completes "Temporal is unreachable: …". */
  reason: string;
  next: string;
  /** The server rejected the client certificate. */
  isRefusal?: true;
}

/** Probes the server with a bare TLS handshake. Returns undefined if that adds nothing to the SDK's error. */
export async function findFault(
  address: string,
  settings: TlsSettings,
  now = new Date(),
): Promise<TemporalFault | undefined> {
  const seen = await probeTls(address, settings);
  if (isUnreachable(seen)) return undefined;
  if (!settings) return seen.server || isAlert(seen) ? needsTls : undefined;
  if (!seen.server) return isAlert(seen) ? refusedClient(settings, now) : plaintextServerFault(seen);
  if (seen.distrust !== undefined)
    return untrustedServerFault(address, settings, seen.server, seen.distrust, now);
  return seen.ended === undefined ? undefined : refusedClient(settings, now);
}

const unreachableCodes = [
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
];

function isUnreachable({ server, ended = '' }: Handshake): boolean {
  return server === undefined && unreachableCodes.includes(ended);
}

function isAlert({ ended = '' }: Handshake): boolean {
  return ended.includes('_ALERT_');
}

const needsTls: TemporalFault = {
  reason: 'the server uses TLS, but the profile has no TLS settings',
  next: 'Add `tls` to the profile, with the certificates that the server requires.',
};

function plaintextServerFault({ ended = '' }: Handshake): TemporalFault | undefined {
  if (!/WRONG_VERSION|PACKET_LENGTH|RECORD|ECONNRESET/.test(ended)) return undefined;
  return {
    reason: 'the server does not use TLS, but the profile requires it',
    next: 'Check the port. If the server really does not use TLS, remove `tls` and `api_key` from the profile.',
  };
}

function untrustedServerFault(
  address: string,
  settings: TlsSettings,
  server: X509Certificate,
  why: string,
  now: Date,
): TemporalFault {
  const own = typeof settings === 'object' ? settings : undefined;
  if (why === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const name = own?.serverNameOverride ?? parseAddress(address).host;
    return {
      reason: `the server's certificate is for ${namesOf(server)}, not for ${name}`,
      next: 'If this is the correct server, set `server_name` under `tls` in the profile to a name in its certificate.',
    };
  }
  if (why === 'CERT_HAS_EXPIRED' && server.validToDate < now)
    return {
      reason: `the server's certificate expired on ${dayOf(server.validToDate)}`,
      next: 'Renew the certificate on the server. Nothing is lost: runs continue when the server is back.',
    };
  if (why === 'CERT_NOT_YET_VALID')
    return {
      reason: `the server's certificate is not valid before ${dayOf(server.validFromDate)}`,
      next: 'Compare the clocks of this host and the server.',
    };
  const problem = own?.serverRootCACertificate ? 'is not the CA in the profile' : 'this host does not trust';
  return {
    reason: `the server's certificate is signed by ${oneLine(server.issuer)}, which ${problem}`,
    next: 'Set `server_ca_cert_path` under `tls` in the profile to the CA that signed the server certificate.',
  };
}

function refusedClient(settings: TlsSettings, now: Date): TemporalFault {
  const own = clientCertificate(settings);
  if (!own)
    return {
      reason: 'the server requires a client certificate, but the profile has none',
      next: 'Set `client_cert_path` and `client_key_path` under `tls` in the profile.',
      isRefusal: true,
    };
  if (own.validToDate < now)
    return {
      reason: `the profile's client certificate expired on ${dayOf(own.validToDate)}`,
      next: 'Renew the certificate and save it at the `client_cert_path` set in the profile.',
      isRefusal: true,
    };
  return {
    reason: `the server rejects the profile's client certificate (${oneLine(own.subject)}, signed by ${oneLine(own.issuer)})`,
    next: 'Use a certificate signed by a CA that the server trusts.',
    isRefusal: true,
  };
}

/** The names that the certificate is valid for: "temporal.prod, localhost". */
export function namesOf({ subjectAltName, subject }: X509Certificate): string {
  const names = subjectAltName?.split(', ').map((name) => name.replace(/^(DNS|IP Address):/, ''));
  return names?.join(', ') ?? oneLine(subject);
}

/** Node prints each component of a subject or issuer on its own line. */
export function oneLine(name: string): string {
  return name.replaceAll('\n', ', ');
}

export function dayOf(date: Date): string {
  return date.toISOString().slice(0, 10);
}
