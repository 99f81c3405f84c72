import { valueOf } from '../../reading.ts';
import { clientFileFault, needsReplacement, reusableFiles } from '../certificate.ts';
import { isOwnSubject } from '../identity.ts';
import { kubeletCsrs } from '../kubelet-csrs.ts';
import { type KubeletClass, kubeletClasses, type ObservedKubelet } from './classes.ts';

/** The other fault classes an operator would check next, each with the fact that excludes it, if there is one. */
export function ruledOut(observed: ObservedKubelet, found: KubeletClass | undefined): string[] {
  return exclusions.flatMap(([kind, exclude]) => {
    const fact = kind === found ? undefined : exclude(observed);
    return fact === undefined ? [] : [`${kubeletClasses[kind].name}: ${fact}`];
  });
}

const exclusions: [KubeletClass, (observed: ObservedKubelet) => string | undefined][] = [
  ['notAuthentication', wrongCertificate],
  ['csrPending', (observed) => noCsr(observed, 'Pending', 'is pending approval')],
  ['csrNotIssued', (observed) => noCsr(observed, 'Approved', 'is approved but not issued')],
  ['linkMissing', noReusableCertificate],
  ['certificateUnusable', ({ kubelet }) => badCredential(kubelet.bootstrap)],
  [
    'bootstrapRejected',
    ({ kubelet }) =>
      kubelet.bootstrap.accepted === 'yes' ? 'the bootstrap credential is accepted' : undefined,
  ],
  ['certificateCorrupt', readableCertificate],
  ['wrongIdentity', ownIdentity],
  ['hostFault', healthyHost],
];

function wrongCertificate(observed: ObservedKubelet): string | undefined {
  const fault = clientFileFault(observed);
  return fault && `the client certificate is ${fault}`;
}

function noCsr(
  observed: ObservedKubelet,
  state: 'Pending' | 'Approved',
  description: string,
): string | undefined {
  if (!observed.observation.csrs.known) return undefined;
  const found = kubeletCsrs(observed).some((csr) => csr.state === state && !csr.issued);
  return found ? undefined : `no CSR created since the kubelet started ${description}`;
}

function noReusableCertificate({ kubelet, master }: ObservedKubelet): string | undefined {
  return reusableFiles(kubelet, master.name).length === 0
    ? 'the certificate directory has no other valid, accepted certificate for this node'
    : undefined;
}

function badCredential({ accepted, file }: ObservedKubelet['kubelet']['bootstrap']): string | undefined {
  if (file.state !== 'present') return `the bootstrap kubeconfig is ${file.state}`;
  return accepted === 'rejected' || accepted === 'forbidden'
    ? `the bootstrap credential is ${accepted}`
    : undefined;
}

function readableCertificate(observed: ObservedKubelet): string | undefined {
  const fault = clientFileFault(observed);
  if (fault !== undefined)
    return needsReplacement(fault) ? undefined : `the certificate is ${fault}, not corrupt`;
  return observed.kubelet.clientCertificate.state === 'present'
    ? 'the certificate is intact and the symlink points to it'
    : undefined;
}

function ownIdentity({ kubelet, master }: ObservedKubelet): string | undefined {
  const { clientCertificate: certificate } = kubelet;
  if (certificate.state !== 'present') return 'no certificate for another identity is installed';
  return isOwnSubject(certificate, master.name) ? `the certificate is issued to ${master.name}` : undefined;
}

function healthyHost(observed: ObservedKubelet): string | undefined {
  return isHostHealthy(observed)
    ? "the node's disk is writable, and the API server responded to it"
    : undefined;
}

export function isHostHealthy({ kubelet, observation }: ObservedKubelet): boolean {
  const responded = kubelet.bootstrap.accepted !== 'unknown' || kubelet.identity.accepted !== 'unknown';
  return responded && kubelet.disk.writable && valueOf(observation.api) !== undefined;
}
