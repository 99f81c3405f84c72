import { valueOf } from '../../reading.ts';
import { clientFileFault, isUnusableAsItStands, reusableFiles } from '../certificate.ts';
import { isOwnSubject } from '../identity.ts';
import { ownRequests } from '../own-requests.ts';
import type { KubeletClass, Seen } from './classes.ts';
import { kubeletClassNames } from './classes.ts';

/** The other fault classes an operator would check next, each with the fact that excludes it, if there is one. */
export function ruledOut(seen: Seen, found: KubeletClass | undefined): string[] {
  return exclusions.flatMap(([kind, exclude]) => {
    const fact = kind === found ? undefined : exclude(seen);
    return fact === undefined ? [] : [`${kubeletClassNames[kind]}: ${fact}`];
  });
}

const exclusions: [KubeletClass, (seen: Seen) => string | undefined][] = [
  ['C0', ({ kubelet }) => wrongCertificate(kubelet)],
  ['C1', (seen) => noRequest(seen, 'Pending', 'is pending approval')],
  ['C2', (seen) => noRequest(seen, 'Approved', 'is approved but not issued')],
  ['C3', nothingKept],
  ['C4', ({ kubelet }) => badCredential(kubelet.bootstrap)],
  [
    'C5',
    ({ kubelet }) =>
      kubelet.bootstrap.accepted === 'yes' ? 'the bootstrap credential is accepted' : undefined,
  ],
  ['C6', readableCertificate],
  ['C7', ownIdentity],
  ['C8', soundHost],
];

function wrongCertificate(kubelet: Seen['kubelet']): string | undefined {
  const fault = clientFileFault(kubelet);
  return fault && `the client certificate is ${fault}`;
}

function noRequest(seen: Seen, state: 'Pending' | 'Approved', words: string): string | undefined {
  if (!seen.observation.csrs.known) return undefined;
  const found = ownRequests(seen).some((csr) => csr.state === state && !csr.issued);
  return found ? undefined : `no CSR created since the kubelet started ${words}`;
}

function nothingKept({ kubelet, master }: Seen): string | undefined {
  return reusableFiles(kubelet, master.name).length === 0
    ? 'the certificate directory has no other valid, accepted certificate for this node'
    : undefined;
}

function badCredential({ accepted, file }: Seen['kubelet']['bootstrap']): string | undefined {
  if (file.state !== 'present') return `the bootstrap kubeconfig is ${file.state}`;
  return accepted === 'rejected' || accepted === 'forbidden'
    ? `the bootstrap credential is ${accepted}`
    : undefined;
}

function readableCertificate({ kubelet }: Seen): string | undefined {
  const fault = clientFileFault(kubelet);
  if (fault !== undefined)
    return isUnusableAsItStands(fault) ? undefined : `the certificate is ${fault}, not corrupt`;
  return 'the certificate is intact and the symlink points to it';
}

function ownIdentity({ kubelet, master }: Seen): string | undefined {
  const { clientCertificate: certificate } = kubelet;
  if (certificate.state !== 'present') return 'no certificate for another identity is installed';
  return isOwnSubject(certificate, master.name) ? `the certificate is issued to ${master.name}` : undefined;
}

function soundHost(seen: Seen): string | undefined {
  return isHostSound(seen)
    ? "the node's clock matches the cpr worker's, its disk is writable, and the API server responded to it"
    : undefined;
}

/** The node's disk is writable and the API server responded to it. */
export function isHostSound({ kubelet, observation }: Seen): boolean {
  const answered = kubelet.bootstrap.accepted !== 'unknown' || kubelet.identity.accepted !== 'unknown';
  return answered && kubelet.disk.writable && valueOf(observation.api) !== undefined;
}
