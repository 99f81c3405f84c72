import type { ControlPlaneCertificate } from '../../../domain/cluster/host/host.ts';
import { signerOf } from '../../../domain/cluster/host/kubeadm-certificates.ts';
import { memoize } from '../../../lib/memoize.ts';
import { parsePem } from '../../../lib/pem.ts';
import { redact } from '../../common/redact.ts';

/** Each entry is a line `file PATH`, on kubeadm a line `role ROLE MODIFIED key|nokey`, and a certificate. */
export function parseCertificateFiles(text: string): ControlPlaneCertificate[] {
  const files = text
    .split(/^file /m)
    .slice(1)
    .map((entry) => {
      const [name = '', ...lines] = entry.split('\n');
      const [, role, seconds, key] =
        /^role ([a-z.-]{1,40}) (\d{1,11}) (key|nokey)$/.exec(lines[0] ?? '') ?? [];
      const pem = lines.join('\n');
      return { name, role, seconds, key, pem, parsed: role === undefined ? undefined : parsePem(pem) };
    });
  return files.map(({ name, role, seconds, pem, parsed }) => {
    const certificate: ControlPlaneCertificate = { name: redact(name, 300) };
    const validity = validityOf(pem);
    if (validity) certificate.validity = { ...validity };
    if (role === undefined) return certificate;
    const signer = files.find((one) => one.role === (signerOf[role] ?? (role === 'kubelet' ? 'ca' : role)));
    // A CA may be an intermediate, so it counts as its own signer.
    const isSigned = signer?.parsed && (signer.role === role || parsed?.verify(signer.parsed.publicKey));
    const signedBy = signer?.key === 'key' ? 'local CA' : 'CA without key';
    certificate.role = role;
    certificate.modifiedAt = new Date(Number(seconds) * 1000).toISOString();
    certificate.signedBy = isSigned ? signedBy : 'another CA';
    return certificate;
  });
}

/** Every health check sees the same certificates again, about 50 for each cluster. */
const validityOf = memoize((pem) => {
  const parsed = parsePem(pem);
  return (
    parsed && { notBefore: parsed.validFromDate.toISOString(), notAfter: parsed.validToDate.toISOString() }
  );
}, 100_000);
