import type { X509Certificate } from 'node:crypto';
import { type Check, good, warning } from '../../domain/check.ts';
import { dayOf, namesOf, oneLine } from '../../worker/temporal/connection-errors.ts';
import { clientCertificate, parseAddress, probeTls, type TlsSettings } from '../../worker/temporal/tls.ts';
import type { Session } from './connect.ts';

/** Warn early: certificates are renewed manually, or by automation that may have stopped. */
const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** Checks the TLS settings of a working connection. */
export async function checkTls({ place: { address }, tls }: Session): Promise<Check> {
  if (!tls) return withoutTls(address);
  const { server } = await probeTls(address, tls);
  const own = clientCertificate(tls);
  const [first] = [
    ...(server ? [{ whose: "the server's", until: server.validToDate }] : []),
    ...(own ? [{ whose: "the profile's client", until: own.validToDate }] : []),
  ].toSorted((one, other) => one.until.getTime() - other.until.getTime());
  if (!first) return good('tls', 'TLS: enabled');
  const { whose, until } = first;
  if (until.getTime() - Date.now() < EXPIRY_WARNING_MS) {
    const remedy =
      'Renew the certificate before then. Once it expires, recoveries cannot be started or approved.';
    return warning('tls', `TLS: ${whose} certificate expires on ${dayOf(until)}`, remedy);
  }
  const about = server ? `${describe(server, address, tls)}, ` : '';
  return good('tls', `TLS: ${about}valid until ${dayOf(until)}`);
}

function withoutTls(address: string): Check {
  if (/^(localhost|127\.|\[::1\])/.test(address)) return good('tls', 'TLS: disabled (local connection)');
  const remedy =
    'Configure certificates on the server and `tls` in the profile (see `cpr explain temporal`).';
  return warning('tls', 'TLS: disabled, so anyone on the network path can read and send approvals', remedy);
}

/** "temporal.prod, signed by site-ca" */
function describe(server: X509Certificate, address: string, tls: TlsSettings): string {
  const name = (typeof tls === 'object' && tls?.serverNameOverride) || parseAddress(address).host;
  const names = namesOf(server);
  const issuer = oneLine(server.issuer);
  const shown = names.split(', ').includes(name) ? name : `${name} (${names})`;
  return `${shown}, signed by ${/CN=([^,]+)/.exec(issuer)?.[1] ?? issuer}`;
}
