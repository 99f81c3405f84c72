import { valueOf } from '../reading.ts';
import { includesHost } from './addresses.ts';
import { allCertsSecret, certificateSecrets } from './names.ts';
import type { CertificateFacts, EtcdMaster } from './observation.ts';

/** A certificate that is not valid for the node in its current state. */
export interface CertificateFault {
  /** The name of the certificate's own secret, even if the fault is in `etcd-all-certs`. */
  name: string;
  where: 'secret' | 'all-certs';
  kind: 'missing' | 'unparsable' | 'stale' | 'expired';
  fact: string;
}

/**
 * Finds faults in the node's three certificates, both in their own secrets and in `etcd-all-certs`. The pods mount the
 * latter, and during a rollout the two can differ indefinitely.
 */
export function certificateFaults(
  master: Pick<EtcdMaster, 'name' | 'node' | 'certificates'>,
  at: string,
): CertificateFault[] {
  const seen = valueOf(master.certificates);
  const addresses = valueOf(master.node)?.internalIps;
  if (!seen || !addresses) return [];
  const names = certificateSecrets(master.name);
  const faultsIn = (found: CertificateFacts[], where: CertificateFault['where']) =>
    names.flatMap((name) => faultOf(name, found, { where, addresses, at }) ?? []);
  return [...faultsIn(seen.secrets, 'secret'), ...faultsIn(seen.inAllCerts, 'all-certs')];
}

interface CheckOptions {
  where: CertificateFault['where'];
  addresses: string[];
  at: string;
}

function faultOf(
  name: string,
  found: CertificateFacts[],
  options: CheckOptions,
): CertificateFault | undefined {
  const { where, addresses, at } = options;
  const certificate = found.find((one) => one.name === name) ?? { name, state: 'missing' as const };
  const place = where === 'secret' ? `secret ${name}` : `${name} in ${allCertsSecret}`;
  const fault = (kind: CertificateFault['kind'], what: string): CertificateFault => ({
    name,
    where,
    kind,
    fact: `${place} ${what}`,
  });
  if (certificate.state !== 'present') return fault(certificate.state, `is ${certificate.state}`);
  const uncovered = addresses.filter((address) => !includesHost(certificate.addresses, address));
  if (uncovered.length > 0) {
    return fault('stale', `covers ${certificate.addresses.join(', ')}, but not ${uncovered.join(', ')}`);
  }
  const valid =
    Date.parse(certificate.notBefore) <= Date.parse(at) && Date.parse(at) < Date.parse(certificate.notAfter);
  return valid
    ? undefined
    : fault('expired', `is only valid from ${certificate.notBefore} to ${certificate.notAfter}`);
}
