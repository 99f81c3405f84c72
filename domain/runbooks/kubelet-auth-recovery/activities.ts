import type { CsrPredicate } from '../../cluster/kubelet/names.ts';
import type { ActivityResult, NodeRef, RunRef } from '../../run/activities.ts';
import type { FileWithHash } from './plan/parameters.ts';
import type { NextCredential } from './strategies/strategy.ts';

/** KubeletAuthRecovery's activities. Each changes one thing and checks the current state first, so it is idempotent. */
export interface KubeletActivities {
  /**
   * Copies the kubelet's credentials to `/var/lib/kubelet-recovery/<runId>/`, with a manifest of hashes. Never
   * overwrites.
   */
  backUpKubelet(input: RunRef): Promise<ActivityResult & { directory: string; manifestSha256: string }>;
  /**
   * Creates a one-hour node-bootstrapper token and writes a bootstrap kubeconfig with it to the node. The server and CA
   * come from the node's own kubeconfig and are verified first. The token is sent only to the node.
   */
  installBootstrapCredential(
    /** `expectedBootstrapSha256`: hash of the file that may be replaced, or `missing`. */
    input: RunRef & { expectedBootstrapSha256: string; server: string; caSha256: string; source?: string },
  ): Promise<ActivityResult & { sha256: string; expiresAt: string }>;
  /** Returns the UIDs of the node's existing client CSRs, to distinguish them from the one after the restart. */
  recordCsrs(input: NodeRef): Promise<{ uids: string[]; at: string }>;
  /**
   * Quarantines an unusable client certificate and restarts the kubelet, once per `attempt`. `unusable` is the hash of
   * a readable certificate that the kubelet must not start with. `means` is the credential it will start with, checked
   * on the node immediately before; throws `PreconditionFailed` if the API server rejects it. Without `means`, the
   * credential was checked when it was installed.
   */
  restartKubelet(
    input: RunRef & { attempt: number; unusable?: string; means?: NextCredential },
  ): Promise<ActivityResult & { startedAt: string }>;
  /**
   * Waits for exactly one new CSR that matches the approved criteria, approves it, and waits for the certificate. If
   * the node already has a valid certificate, changes nothing and returns an empty name and UID.
   */
  approveKubeletCsr(input: ApproveCsrInput): Promise<ActivityResult & { name: string; uid: string }>;
  /**
   * Writes a long-lived bootstrap kubeconfig with the token from secret node-bootstrapper-token, and verifies it. It
   * replaces only a file written by this run or one that matches `expectedBootstrapSha256`. `source` is the kubeconfig
   * on the node that supplies the server and CA, if not the kubelet's own.
   */
  installDurableBootstrap(
    input: RunRef & { server: string; caSha256: string; source?: string; expectedBootstrapSha256?: string },
  ): Promise<ActivityResult & { sha256: string }>;
  /** Restores the bootstrap kubeconfig from the backup and records that on the node. Only before the restart. */
  restoreKubeletBackup(input: RunRef): Promise<ActivityResult>;
  /**
   * Records the run's outcome on the node and removes its unfinished files, keeping the backup. Throws
   * `PreconditionFailed` while the run's temporary credential is still installed.
   */
  concludeRun(input: RunRef & { how: Conclusion }): Promise<ActivityResult>;
  /**
   * R0: finds the CSR that the running kubelet is waiting for. Returns the UIDs of the other CSRs (`before`) and the
   * kubelet's start on the node's clock (`startedAt`, ISO 8601). Throws `CsrNotYetThere` if there is no CSR since that
   * start, and `TwoMatchingCsrs` if there are several.
   */
  noteWaitingRequest(
    input: NodeRef & { csr: CsrPredicate },
  ): Promise<{ before: string[]; startedAt: string }>;
  /**
   * Points the kubelet's client certificate symlink at this file, if its hash is unchanged and the API server accepts
   * it for this node.
   */
  relinkCertificate(input: RunRef & { kept: FileWithHash }): Promise<ActivityResult>;
  /**
   * Signs a certificate with the cluster CA on the node, once per run, and makes the kubelet's kubeconfig reference it.
   * Throws `PreconditionFailed` if either file changed after approval. `issuedAt` is on the node's clock, ISO 8601.
   */
  signKubeletCertificate(
    input: RunRef & { issuer: FileWithHash; kubeconfigSha256: string },
  ): Promise<ActivityResult & { issuedAt: string }>;
  /** Generates a private key that never leaves the node. Returns the hash of the public key in PEM form. */
  makeKubeletKey(input: RunRef): Promise<ActivityResult & { publicKeySha256: string }>;
  /** Submits a CSR for that key, named after this run. An existing CSR with that name must be identical. */
  fileKubeletRequest(input: ManualCsrInput): Promise<ActivityResult & { name: string; uid: string }>;
  /** Approves exactly this CSR if its public key matches the node's key, and waits for the certificate. */
  approveOwnRequest(input: ManualCsrInput & { uid: string }): Promise<ActivityResult>;
  /** Installs the issued certificate with the key on the node, once the API server accepts it for this node. */
  installKubeletCertificate(input: ManualCsrInput & { uid: string }): Promise<ActivityResult>;
  /**
   * Removes cluster-admin from the kubelet's kubeconfig and client certificates, but not from the bootstrap kubeconfig.
   * `means` is the credential the kubelet will use instead, checked immediately before; throws `PreconditionFailed` if
   * the API server rejects it.
   */
  withdrawAdmin(input: RunRef & { means: NextCredential }): Promise<ActivityResult>;
  /** Break-glass: gives the kubelet a copy of an admin kubeconfig that is on this master. */
  lendAdmin(
    input: RunRef & {
      admin: FileWithHash;
      place: 'bootstrap' | 'kubeconfig';
      /** Hash of the bootstrap kubeconfig that may be replaced, or `missing`. */
      expectedBootstrapSha256: string;
    },
  ): Promise<ActivityResult>;
}

/** A run's outcome, as recorded on the node. */
export type Conclusion = 'healed' | 'left owing' | 'put back' | 'cleaned up';

/** The approved criteria for a CSR that does not exist yet. */
export interface ApproveCsrInput extends NodeRef, CsrPredicate {
  /** UIDs of the CSRs that existed before the restart. */
  before: string[];
}

export interface ManualCsrInput extends RunRef {
  publicKeySha256: string;
  csr: CsrPredicate;
}
