import type { ClientFile, KubeletEvidence, StaticPodManifest } from '../../../domain/cluster/observation.ts';

/** An observation of a healthy master over SSH. */

export const observedAt = '2026-11-22T12:00:00.000Z';
export const server = 'https://api-int.lab.test:6443';
const caSha256 = 'ca'.repeat(32);
export const bootstrapper = 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper';

export function secondsAfter(time: string, seconds: number): string {
  return new Date(Date.parse(time) + seconds * 1_000).toISOString();
}

export function healthyKubelet(name: string, manifests: StaticPodManifest[]): KubeletEvidence {
  return {
    nodeName: name,
    nodeTime: observedAt,
    unit: {
      activeState: 'active',
      subState: 'running',
      result: 'success',
      restarts: 0,
      startedAt: secondsAfter(observedAt, -3_600),
      invocationId: 'a0',
    },
    clientCertificate: { state: 'present', isSymlink: true, ...nodeCertificate(name, '4F2A') },
    identity: {
      accepted: 'yes',
      detail: 'yes',
      username: `system:node:${name}`,
      groups: ['system:nodes', 'system:authenticated'],
    },
    clientFiles: [clientFile(name)],
    kubeconfig: {
      state: 'present',
      sha256: 'c0'.repeat(32),
      server,
      caSha256,
      credential: 'client-certificate-file',
      certificatePath: '/var/lib/kubelet/pki/kubelet-client-current.pem',
      keyPath: '/var/lib/kubelet/pki/kubelet-client-current.pem',
    },
    bootstrap: {
      file: { state: 'present', sha256: 'b0'.repeat(32), server, caSha256, credential: 'token' },
      accepted: 'yes',
      detail: 'yes',
      tokenSubject: bootstrapper,
    },
    journal: quietJournal(),
    manifests,
    adminCredentials: [],
    adminKubeconfigs: [],
    temporaryCredentials: [],
    traces: { runs: [], lockHeld: false },
    orphanPods: [],
    disk: { freeBytes: 20_000_000_000, writable: true },
    healthz: 'answers',
    runtime: 'answers',
    apiFaults: { dns: 0, timedOut: 0, refused: 0, unroutable: 0, certificate: 0, deadConnection: 0 },
    servingCertificate: { state: 'present', ...nodeCertificate(name, '4F2B') },
  };
}

/** A kubeadm master has no bootstrap kubeconfig, holds the CA, and uses its own API server. */
export function describeKubeadmFiles(kubelet: KubeletEvidence, address: string): void {
  Object.assign(kubelet.kubeconfig, { server: `https://${address}:6443` });
  kubelet.bootstrap = {
    file: { state: 'missing' },
    accepted: 'unknown',
    detail: 'the file does not exist',
  };
  kubelet.paths = {
    kubeconfig: '/etc/kubernetes/kubelet.conf',
    bootstrap: '/etc/kubernetes/bootstrap-kubelet.conf',
    clientCertificate: '/var/lib/kubelet/pki/kubelet-client-current.pem',
  };
  kubelet.runtimeUnit = 'containerd';
  kubelet.signsCsrs = true;
  kubelet.issuer = {
    state: 'usable',
    path: '/etc/kubernetes/pki/ca.crt',
    sha256: 'ca'.repeat(32),
    endpoint: { server: `https://${address}:6443`, caSha256: 'ca'.repeat(32) },
    kubeconfigSha256: 'c0'.repeat(32),
  };
  delete kubelet.servingCertificate;
}

/** The target of `kubelet-client-current.pem` on a healthy node. */
export function clientFile(node: string, change: Partial<ClientFile> = {}): ClientFile {
  return {
    path: '/var/lib/kubelet/pki/kubelet-client-2026-11-22-10-55-00.pem',
    sha256: 'cf'.repeat(32),
    isCurrent: true,
    certificate: nodeCertificate(node, '4F2A'),
    keyMatches: true,
    accepted: 'yes',
    ...change,
  };
}

function nodeCertificate(node: string, serial: string) {
  return {
    commonName: `system:node:${node}`,
    organizations: ['system:nodes'],
    issuer: 'CN=csr-signer',
    notBefore: secondsAfter(observedAt, -3_900),
    notAfter: secondsAfter(observedAt, 30 * 86_400),
    serial,
  };
}

function quietJournal(): KubeletEvidence['journal'] {
  return {
    windowMinutes: 15,
    anonymousForbidden: 0,
    clientCertificateUnreadable: 0,
    clientCertificateExpired: 0,
    bootstrapFileMissing: 0,
    csrRejected: 0,
    exitingServerResponsive: 0,
    waitingServerNotResponsive: 0,
    corruptPem: 0,
    certificateRotated: 0,
    apiUnreachable: 0,
    serverCertificateUntrusted: 0,
  };
}
