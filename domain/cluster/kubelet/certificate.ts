import type { ClientFile, KubeletEvidence } from '../observation.ts';
import { isOwnSubject } from './identity.ts';
import { clientCertificatePath } from './names.ts';

/** The fault in the client certificate file, regardless of its subject. */
export function clientFileFault(kubelet: KubeletEvidence) {
  const { clientCertificate: certificate, nodeTime } = kubelet;
  if (certificate.state === 'dangling') return 'missing (dangling symlink)';
  if (certificate.state !== 'present') return certificate.state;
  if (!certificate.isSymlink) return 'a regular file instead of a symlink';
  if (!(Date.parse(nodeTime) < Date.parse(certificate.notAfter))) return 'expired';
  return isRejected(kubelet) ? 'rejected by the API server' : undefined;
}

type ClientFileFault = NonNullable<ReturnType<typeof clientFileFault>>;

/** The kubelet cannot recover from these faults: it exits, cannot store a renewal, or keeps using the file. */
export function needsReplacement(fault: ClientFileFault): boolean {
  return (
    fault === 'corrupt' ||
    fault === 'a regular file instead of a symlink' ||
    fault === 'rejected by the API server'
  );
}

/** A certificate from an unknown CA shows only in the API server's response, not in the file or the kubelet log. */
function isRejected({ identity, kubeconfig }: KubeletEvidence): boolean {
  return (
    identity.accepted === 'rejected' &&
    kubeconfig.state === 'present' &&
    kubeconfig.credential === 'client-certificate-file' &&
    kubeconfig.certificatePath === clientCertificatePath
  );
}

const minValidityMs = 3_600_000;

/**
 * Certificates the node can authenticate with immediately, newest first: correct subject, matching key, valid for at
 * least an hour, and accepted by the API server. Includes the current file, since only its symlink may be missing.
 */
export function reusableFiles(kubelet: KubeletEvidence, node: string): ClientFile[] {
  const reusable = kubelet.clientFiles.filter((file) => isReusable(file, node, Date.parse(kubelet.nodeTime)));
  return reusable.toSorted((left, right) => notBeforeMs(right) - notBeforeMs(left));
}

function isReusable({ certificate, keyMatches, accepted }: ClientFile, node: string, now: number): boolean {
  return (
    certificate !== undefined &&
    keyMatches === true &&
    accepted === 'yes' &&
    isOwnSubject(certificate, node) &&
    Date.parse(certificate.notBefore) <= now &&
    now + minValidityMs < Date.parse(certificate.notAfter)
  );
}

function notBeforeMs({ certificate }: ClientFile): number {
  return Date.parse(certificate?.notBefore ?? '');
}
