/** The state of the kubelet, read on its node. Source: `activities/cluster/scripts/observe-kubelet.sh`. */
export interface KubeletEvidence {
  nodeName: string;
  /** The node's clock at the time of the observation, ISO 8601. */
  nodeTime: string;
  unit: KubeletUnit;
  clientCertificate: ClientCertificate;
  /** The identity that the API server assigns to the kubelet, checked on the node with the kubelet's kubeconfig. */
  identity: KubeletIdentity;
  /** Every regular `kubelet-client-*.pem` file in the kubelet's directory. */
  clientFiles: ClientFile[];
  kubeconfig: Kubeconfig;
  bootstrap: BootstrapFile;
  journal: JournalCounts;
  /** Static pod manifests on disk, with the hash of the running sandbox (`kubernetes.io/config.hash`). */
  manifests: StaticPodManifest[];
  /** Paths of certificates with `O=system:masters` in the kubelet's directories or in cpr backups. */
  adminCredentials: string[];
  /** The platform's admin kubeconfigs on the node, for break-glass. Observations never test them. */
  adminKubeconfigs: AdminKubeconfig[];
  /**
   * Paths of files, other than the bootstrap kubeconfig, that contain a valid, expiring node-bootstrapper token.
   * These are leftovers from a recovery.
   */
  temporaryCredentials: string[];
  /** What cpr runs, finished or not, have left on the node. */
  traces: NodeLeftovers;
  /** Static pods that run without a manifest on disk. */
  orphanPods: { namespace: string; name: string }[];
  /** Free bytes under /var/lib/kubelet, and whether it is writable. */
  disk: { freeBytes: number; writable: boolean };
  /**
   * Whether the kubelet responds on port 10248, with one retry. An active but `silent` kubelet is hung. This field and
   * those below are absent in results from older scripts.
   */
  healthz?: 'answers' | 'refused' | 'silent';
  /** Counts of API server connection errors in the kubelet log, by type. */
  apiFaults?: ApiFaults;
  /** Whether the container runtime responds. `unknown`: jq or crictl is missing, so its pods were not listed. */
  runtime?: 'answers' | 'silent' | 'unknown';
  /** `kubelet-server-current.pem`. Without it `oc logs` and `oc exec` fail. */
  servingCertificate?: { state: 'missing' | 'unreadable' } | ({ state: 'present' } & CertificateFacts);
  /** The paths from the kubelet's flags. Absent on platforms with fixed paths; see `pathsOf`. */
  paths?: KubeletPaths;
  /** The container runtime's systemd unit, where there is a choice. */
  runtimeUnit?: string;
  /** The unit that keeps the kubelet or the container runtime from starting. */
  blocker?: BlockingUnit;
  /** etcd has no data here, and its manifest would create a new cluster instead of joining one. */
  etcdWouldStartEmpty?: true;
  /** Whether this master's kube-controller-manager is configured to sign CSRs. Absent if an operator configures it. */
  signsCsrs?: boolean;
  /** Only read on a master that normally holds the CA's key, and only if its kubelet may need a certificate. */
  issuer?: LocalIssuer;
}

export interface KubeletPaths {
  kubeconfig: string;
  bootstrap: string;
  clientCertificate: string;
}

/** The cluster CA on a master. Its key never leaves the node. */
export type LocalIssuer =
  | { state: 'external' | 'expired' | 'damaged'; fault: string }
  | {
      state: 'usable';
      /** The CA certificate. */
      path: string;
      sha256: string;
      /** What the kubelet's kubeconfig would point to afterwards. The server is empty if no file specifies one. */
      endpoint: ClusterEntry;
      /** Hash of the kubelet's kubeconfig, even if it cannot be parsed, or `missing`. */
      kubeconfigSha256: string;
    };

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
  /** Empty, not PEM, without a key, or with a key that does not match the certificate. */
  | { state: 'corrupt'; detail: string }
  | ({
      state: 'present';
      /** False for a regular file: the kubelet starts with it but can never rotate it. */
      isSymlink: boolean;
    } & CertificateFacts);

/** `unknown`: no credential or no response. `rejected`: 401, which includes a certificate from an unknown CA. */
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
  /** Undefined if the file contains no certificate. */
  certificate?: CertificateFacts;
  /** The key in the file matches the certificate. Not tested for an expired certificate, which is unusable anyway. */
  keyMatches?: boolean;
  /** Whether the API server accepts it, checked on the node. Also `unknown` if it is unusable and was not tried. */
  accepted: 'yes' | 'rejected' | 'unknown';
}

/** The `cluster` entry of a kubeconfig. */
export interface ClusterEntry {
  server: string;
  caSha256: string;
  tlsServerName?: string;
}

/** A cluster-admin kubeconfig in `…/kube-apiserver-certs/secrets/node-kubeconfigs`. Its contents stay on the node. */
export interface AdminKubeconfig extends ClusterEntry {
  path: string;
  sha256: string;
  commonName: string;
  organizations: string[];
  notAfter: string;
}

/** Metadata about a kubeconfig file. Its contents never leave the node. */
export type Kubeconfig =
  | { state: 'missing' }
  | { state: 'unreadable'; detail: string }
  | (ClusterEntry & {
      state: 'present';
      sha256: string;
      credential: 'client-certificate-file' | 'client-certificate-data' | 'token' | 'none' | 'other';
      /** Set for `client-certificate-file`. */
      certificatePath?: string;
      keyPath?: string;
      /** Subject and expiry of the embedded certificate, if any. */
      embeddedOrganizations?: string[];
      embeddedCommonName?: string;
      embeddedNotAfter?: string;
    });

/** `/etc/kubernetes/kubeconfig`: the credential that the kubelet uses to request its first certificate. */
export interface BootstrapFile {
  file: Kubeconfig;
  /** Whether the credential may create CSRs, checked on the node. */
  accepted: 'yes' | 'rejected' | 'forbidden' | 'unknown';
  /** Short reason, without any credential: `Unauthorized`, `connection refused`. */
  detail: string;
  /** The token's subject and expiry claims. A token without an expiry is long-lived. */
  tokenSubject?: string;
  tokenExpiresAt?: string;
}

/**
 * Message counts from the journal, across all kubelet starts in the last `windowMinutes`. A kubelet whose credential is
 * rejected exits every five minutes, so the latest start alone is not enough.
 */
export interface JournalCounts {
  windowMinutes: number;
  /** The journal was truncated, so the counts are lower bounds. */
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

/** `deadConnection`: the kubelet keeps using a closed connection. */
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
  /** The file was written after the sandbox was created, and is not known to describe the same pod. */
  writtenSince?: true;
  /** Only for etcd, which reports its own quota only from version 3.6. */
  etcdQuotaBytes?: number;
}

/** What cpr runs have left on one node. Source: `/var/lib/kubelet-recovery` and the node script lock. */
export interface NodeLeftovers {
  runs: RunOnNode[];
  /** A cpr node script is running or hung. */
  lockHeld: boolean;
  /** The rescue that holds the cluster lock and is still renewing it. */
  rescue?: string;
  /** Data retained by etcd recoveries; absent if there is none. */
  etcd?: RetainedEtcdData[];
}

/** An etcd data directory retained on purpose by a recovery or, for `archive`, by the etcd pod. */
export interface RetainedEtcdData {
  kind: 'quarantine' | 'snapshot' | 'archive';
  /** Absent for `archive`, which does not record the run that removed the member. */
  runId?: string;
  path: string;
  bytes: number;
  /** When it last changed, ISO 8601, by the node's clock. */
  changedAt: string;
  /** The quarantine contains the etcd manifest, and no other manifest has replaced it. */
  manifestOut?: true;
  /** The directory contains no database. */
  empty?: true;
}

/** `/var/lib/kubelet-recovery/<runId>`, or only the partial files from a killed script of that run. */
export interface RunOnNode {
  runId: string;
  /** The run has a directory with its backup and quarantined files. */
  hasDirectory: boolean;
  /** The result recorded by the run's last script, if any: `healed`, `left owing`, `put back` or `cleaned up`. */
  concluded?: string;
  /** An abort has started to roll back. */
  aborted: boolean;
  /** This run installed the current bootstrap kubeconfig. */
  holdsBootstrap: boolean;
  /** How many times the run restarted the kubelet. */
  restarts: number;
  /** How many files the run quarantined. */
  quarantined: number;
  /** Paths of files that were being written when their script was killed. */
  halfWritten: string[];
}

export interface BlockingUnit {
  /** The unit that cannot start: `kubelet.service`. */
  blocks: string;
  name: string;
  /** `waiting`: it has been started, and has not finished. */
  state: 'waiting' | 'failed' | 'masked' | 'not-found';
  /** The line of its journal that most likely explains that. */
  error?: string;
}
