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
  const faultsIn = (found: CertificateFacts[], where: CertificateFault['where']) =>
    certificateSecrets(master.name).flatMap((name) => {
      const certificate = found.find((one) => one.name === name) ?? { name, state: 'missing' };
      const [kind, what] = faultOf(certificate, addresses, Date.parse(at)) ?? [];
      const place = where === 'secret' ? `secret ${name}` : `${name} in ${allCertsSecret}`;
      return kind ? [{ name, where, kind, fact: `${place} ${what}` }] : [];
    });
  return [...faultsIn(seen.secrets, 'secret'), ...faultsIn(seen.inAllCerts, 'all-certs')];
}

function faultOf(
  certificate: CertificateFacts,
  addresses: string[],
  now: number,
): [kind: CertificateFault['kind'], what: string] | undefined {
  if (certificate.state !== 'present') return [certificate.state, `is ${certificate.state}`];
  const { addresses: covered, notBefore, notAfter } = certificate;
  const uncovered = addresses.filter((address) => !includesHost(covered, address));
  if (uncovered.length > 0) return ['stale', `covers ${covered.join(', ')}, but not ${uncovered.join(', ')}`];
  const isValid = Date.parse(notBefore) <= now && now < Date.parse(notAfter);
  return isValid ? undefined : ['expired', `is only valid from ${notBefore} to ${notAfter}`];
}
