/** What a look at the node shows of its kubelet. Source: `activities/node-scripts/observe-kubelet.sh`. */
export interface KubeletEvidence {
  nodeName: string;
  /** The node's own clock when it was asked, ISO 8601. */
  nodeTime: string;
  unit: KubeletUnit;
  clientCertificate: ClientCertificate;
  /** As whom the API server authenticates the kubelet, asked on the node with the kubelet's own kubeconfig. */
  identity: KubeletIdentity;
  /** Every `kubelet-client-*.pem` that is a file, in the kubelet's directory. */
  clientFiles: ClientFile[];
  kubeconfig: Kubeconfig;
  bootstrap: BootstrapFile;
  journal: JournalCounts;
  /** Static pod manifests on disk, with the hash that the running sandbox carries (`kubernetes.io/config.hash`). */
  manifests: StaticPodManifest[];
  /** Certificates with `O=system:masters` found under the kubelet's directories or our backups: paths only. */
  adminCredentials: string[];
  /** The platform's admin kubeconfigs on the node, for break-glass. No look tries whether one works. */
  adminKubeconfigs: AdminKubeconfig[];
  /**
   * Files other than the bootstrap file that hold a token of node-bootstrapper which still works and will expire: what a
   * recovery left behind. Paths only.
   */
  temporaryCredentials: string[];
  /** What our runs have left here, finished or not. */
  traces: Traces;
  /** Static pods that run without a manifest on disk. */
  orphanPods: { namespace: string; name: string }[];
  /** Free bytes under /var/lib/kubelet, and whether it can be written. */
  disk: { freeBytes: number; writable: boolean };
  /**
   * Whether it answers on port 10248, asked twice if it did not. One that is active and `silent` hangs. Absent, like all below: seen by
   * an older script.
   */
  healthz?: 'answers' | 'refused' | 'silent';
  /** Why it does not reach the API server, by the lines of its log that are about that server: how many of each. */
  apiFaults?: ApiFaults;
  /** Whether the container runtime answers. */
  runtime?: 'answers' | 'silent';
  /** `kubelet-server-current.pem`. Without it `oc logs` and `oc exec` fail. */
  servingCertificate?: { state: 'missing' | 'unreadable' } | ({ state: 'present' } & CertificateFacts);
}

export interface KubeletUnit {
  activeState: string;
  subState: string;
  result: string;
  restarts: number;
  /** ISO 8601; undefined when the unit never started. */
  startedAt?: string;
  /** systemd's InvocationID: changes with every start. */
  invocationId: string;
}

/** The fields of a certificate; times are ISO 8601. */
export interface CertificateFacts {
  commonName: string;
  organizations: string[];
  /** `CN=csr-signer_1763800000`. */
  issuer: string;
  notBefore: string;
  notAfter: string;
  serial: string;
}

/** `/var/lib/kubelet/pki/kubelet-client-current.pem`. */
export type ClientCertificate =
  | { state: 'missing' }
  /** A link whose target is missing. */
  | { state: 'dangling'; target: string }
  /** Zero bytes, no PEM, no key, or a key that is not the certificate's. */
  | { state: 'corrupt'; detail: string }
  | ({
      state: 'present';
      /** False: a regular file; the kubelet starts with it but can never rotate it. */
      isSymlink: boolean;
    } & CertificateFacts);

/** `unknown`: there was nothing to ask with, or no answer. `rejected`: 401, also for a certificate of an unknown authority. */
export interface KubeletIdentity {
  accepted: 'yes' | 'rejected' | 'unknown';
  /** Short reason, without any credential: `Unauthorized`, `unable to read client-cert`. */
  detail: string;
  /** `system:node:master-1`; only with `yes`. */
  username?: string;
  groups?: string[];
}

export interface ClientFile {
  /** `/var/lib/kubelet/pki/kubelet-client-2026-11-20-08-15-02.pem`. */
  path: string;
  sha256: string;
  /** `kubelet-client-current.pem` links to it, or is this file. */
  isCurrent: boolean;
  /** Undefined: there is no certificate in it. */
  certificate?: CertificateFacts;
  /** The key in the same file is the certificate's. Absent: not tested, since an expired certificate is of no use either way. */
  keyMatches?: boolean;
  /** Whether the API server accepts it, asked on the node. `unknown` also if it cannot be used, so nobody asked. */
  accepted: 'yes' | 'rejected' | 'unknown';
}

/** Below `…/kube-apiserver-certs/secrets/node-kubeconfigs`: cluster-admin, for people. Its contents never leave the node. */
export interface AdminKubeconfig {
  path: string;
  sha256: string;
  server: string;
  caSha256: string;
  tlsServerName?: string;
  commonName: string;
  organizations: string[];
  notAfter: string;
}

/** Form of a kubeconfig file; its contents never leave the node. */
export type Kubeconfig =
  | { state: 'missing' }
  | { state: 'unreadable'; detail: string }
  | {
      state: 'present';
      sha256: string;
      server: string;
      caSha256: string;
      tlsServerName?: string;
      credential: 'client-certificate-file' | 'client-certificate-data' | 'token' | 'none' | 'other';
      /** With `client-certificate-file`: the path it names. */
      certificatePath?: string;
      keyPath?: string;
      /** Subject and end of embedded certificate data, when there is any. */
      embeddedOrganizations?: string[];
      embeddedCommonName?: string;
      embeddedNotAfter?: string;
    };

/** `/etc/kubernetes/kubeconfig`: the credential with which the kubelet asks for its first certificate. */
export interface BootstrapFile {
  file: Kubeconfig;
  /** Asked with the file itself on the node: may it create certificate signing requests? */
  accepted: 'yes' | 'rejected' | 'forbidden' | 'unknown';
  /** Short reason, without any credential: `Unauthorized`, `connection refused`. */
  detail: string;
  /** With a token: its subject and expiry claim. No expiry claim means durable. */
  tokenSubject?: string;
  tokenExpiresAt?: string;
}

/**
 * How often these messages are in the journal, over the kubelet's starts of the last `windowMinutes`. A kubelet whose credential
 * is rejected exits every five minutes, so its newest start alone shows too little.
 */
export interface JournalCounts {
  windowMinutes: number;
  /** The journal was cut off: there may be more of each. */
  incomplete?: true;
  anonymousForbidden: number;
  clientCertificateUnreadable: number;
  clientCertificateExpired: number;
  bootstrapFileMissing: number;
  csrRejected: number;
  exitingServerResponsive: number;
  waitingServerNotResponsive: number;
  corruptPem: number;
  certificateRotated: number;
  apiUnreachable: number;
  serverCertificateUntrusted: number;
}

/** `deadConnection`: it goes on using a connection that is closed. */
export type ApiFaults = Record<
  'dns' | 'timedOut' | 'refused' | 'unroutable' | 'certificate' | 'deadConnection',
  number
>;

export interface StaticPodManifest {
  file: string;
  sha256: string;
  namespace: string;
  /** Pod name without the node's suffix: `etcd`. */
  podName: string;
  /** `kubernetes.io/config.hash` of the sandbox that runs it; undefined when none runs. */
  runningHash?: string;
  /** The file was written after that sandbox was created, so the pod was made from an older one. */
  writtenSince?: true;
}

/** What our runs have left on one node. Source: `/var/lib/kubelet-recovery`, and the lock of our scripts. */
export interface Traces {
  runs: RunOnNode[];
  /** A script of ours is running, or hangs. */
  lockHeld: boolean;
  /** Of recoveries of etcd; absent: there is nothing. */
  etcd?: KeptOfEtcd[];
}

/** A directory with data of etcd that a recovery has left on a node on purpose; `archive`: the operator's pod has. */
export interface KeptOfEtcd {
  kind: 'quarantine' | 'snapshot' | 'archive';
  /** Absent with `archive`: whose removal it followed is not written there. */
  runId?: string;
  path: string;
  bytes: number;
  /** When it last changed, ISO 8601, by the node's clock. */
  changedAt: string;
  /** With `quarantine`: it contains etcd's manifest, and no other has taken its place. */
  manifestOut?: true;
  /** It holds no database. */
  empty?: true;
}

/** `/var/lib/kubelet-recovery/<runId>`, or only what a killed script was writing for that run. */
export interface RunOnNode {
  runId: string;
  /** There is a directory: the backup, and what was moved aside. */
  hasDirectory: boolean;
  /** How it ended, as its own last script noted: `healed`, `left owing`, `put back`, `cleaned up`. Undefined: there is no note. */
  concluded?: string;
  /** An abort has begun to put things back. */
  aborted: boolean;
  /** This run has installed the bootstrap file that is there now. */
  holdsBootstrap: boolean;
  /** How often it has restarted the kubelet. */
  restarts: number;
  /** Files that it has moved aside. */
  quarantined: number;
  /** Paths of files that were being written when their script was killed. */
  halfWritten: string[];
}
