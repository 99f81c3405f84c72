import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import type { ClientFile, KubeletEvidence } from '../observation.ts';
import { isOwnSubject } from './identity.ts';
import { pathsOf } from './names.ts';

interface KubeletOnPlatform {
  kubelet: KubeletEvidence;
  observation: OnPlatform;
}

/**
 * The fault in the certificate that the kubelet would start with, regardless of its subject. The text completes "the
 * certificate is …".
 */
export function clientFileFault(observed: KubeletOnPlatform): string | undefined {
  const fault = currentFileFault(observed.kubelet);
  if (!needsRelinkedKubeconfig(observed)) return fault;
  // The kubelet also reads the current file, but can replace one that is missing or expired.
  return kubeconfigFault(observed.kubelet) ?? (fault === 'corrupt' ? fault : undefined);
}

function currentFileFault(kubelet: KubeletEvidence): string | undefined {
  const { clientCertificate: certificate, nodeTime, identity } = kubelet;
  if (certificate.state === 'dangling') return 'missing (dangling symlink)';
  if (certificate.state !== 'present') return certificate.state;
  if (!certificate.isSymlink) return regularFile;
  if (!(Date.parse(nodeTime) < Date.parse(certificate.notAfter))) return 'expired';
  // A certificate from an unknown CA shows only in the API server's response, not in the file or the kubelet log.
  return identity.accepted === 'rejected' && referencesCurrentFile(kubelet) ? rejected : undefined;
}

function kubeconfigFault(kubelet: KubeletEvidence): string | undefined {
  const { kubeconfig, identity, nodeTime } = kubelet;
  const path = pathsOf(kubelet).kubeconfig;
  if (kubeconfig.state !== 'present') return `unusable because ${path} is ${kubeconfig.state}`;
  if (kubeconfig.credential === 'none') return `not referenced by ${path}`;
  if (kubeconfig.credential === 'client-certificate-data') {
    if (kubeconfig.embeddedNotAfter === undefined) return `embedded in ${path} and corrupt`;
    if (Date.parse(kubeconfig.embeddedNotAfter) <= Date.parse(nodeTime))
      return `embedded in ${path} and expired`;
  }
  return identity.accepted === 'rejected' ? rejected : undefined;
}

const regularFile = 'a regular file instead of a symlink';
const rejected = 'rejected by the API server';

/** The kubelet cannot recover from these faults: it exits, cannot store a renewal, or keeps using the file. */
export function needsReplacement(fault: string): boolean {
  return fault.endsWith('corrupt') || fault === regularFile || fault === rejected;
}

function referencesCurrentFile(kubelet: KubeletEvidence): boolean {
  const { kubeconfig } = kubelet;
  return (
    kubeconfig.state === 'present' &&
    kubeconfig.credential === 'client-certificate-file' &&
    kubeconfig.certificatePath === pathsOf(kubelet).clientCertificate
  );
}

/** Without a bootstrap kubeconfig, the kubelet cannot regenerate a kubeconfig that does not use the rotated file. */
export function needsRelinkedKubeconfig({ kubelet, observation }: KubeletOnPlatform): boolean {
  return !platformOf(observation).credentials.keepsBootstrapKubeconfig && !referencesCurrentFile(kubelet);
}

const embeddedWarningMs = 30 * 86_400_000;

/** Rotation never updates an embedded certificate, so the first restart after it expires fails. */
export function expiringEmbeddedCertificate(observed: KubeletOnPlatform): string | undefined {
  const { kubeconfig, nodeTime } = observed.kubelet;
  if (!needsRelinkedKubeconfig(observed) || kubeconfig.state !== 'present') return undefined;
  return Date.parse(kubeconfig.embeddedNotAfter ?? '') - Date.parse(nodeTime) < embeddedWarningMs
    ? `embedded in ${pathsOf(observed.kubelet).kubeconfig}, where it is not rotated, and expires at ${kubeconfig.embeddedNotAfter}`
    : undefined;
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
