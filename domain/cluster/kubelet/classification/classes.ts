import type { KubeletEvidence, MasterObservation, Observation } from '../../observation.ts';
import type { Evidence } from '../../reading.ts';

/**
 * The ways in which a kubelet fails to authenticate; see docs/runbooks/kubelet-auth-recovery.md. Users see the name. The
 * code appears only in plans that earlier releases stored, and as a topic of `cpr explain`.
 */
export const kubeletClasses = {
  notAuthentication: {
    code: 'C0',
    name: 'not an authentication fault',
    description: 'not an authentication fault',
  },
  csrPending: {
    code: 'C1',
    name: 'CSR pending',
    description: 'the CSR is pending approval',
  },
  csrNotIssued: {
    code: 'C2',
    name: 'CSR not issued',
    description: 'the CSR is approved but not issued, denied, or failed',
  },
  linkMissing: {
    code: 'C3',
    name: 'certificate link missing',
    description:
      'the certificate is missing, but a valid one is in the same directory or the kubelet still authenticates with the one in memory',
  },
  certificateUnusable: {
    code: 'C4',
    name: 'certificate unusable',
    description: 'no usable certificate; the bootstrap credential is valid',
  },
  bootstrapRejected: {
    code: 'C5',
    name: 'bootstrap credential rejected',
    description: 'no usable certificate; the bootstrap credential is rejected or missing',
  },
  certificateCorrupt: {
    code: 'C6',
    name: 'certificate corrupt or rejected',
    description: 'the certificate file is corrupt, not a symlink, or rejected by the API server',
  },
  wrongIdentity: {
    code: 'C7',
    name: 'wrong identity',
    description: 'the kubelet has the wrong identity or a leftover cluster-admin credential',
  },
  hostFault: {
    code: 'C8',
    name: 'clock, disk or network fault',
    description: 'a fault in the clock, the disk, or the network path to the API server',
  },
} as const;

export type KubeletClass = keyof typeof kubeletClasses;

/**
 * `lost`: the kubelet cannot authenticate. `latent`: it can, but will not after its next start. `stopped`: it is not
 * running. `ailing`: it has another fault. `unknown`: there is not enough evidence.
 */
export type KubeletStatus = 'healthy' | 'lost' | 'latent' | 'stopped' | 'ailing' | 'unknown';

export interface Classification {
  node: string;
  standing: KubeletStatus;
  class?: KubeletClass;
  /** For `ailing`, if known: the kubelet is hung, its container runtime is hung, or it cannot reach the API server. */
  fault?: 'hung' | 'runtime-hung' | 'cut-off';
  /** One sentence that stays the same as long as the fault does. */
  sentence: string;
  evidence: Evidence[];
  /** The excluded fault classes, each with the reason. Only set if authentication fails or soon will. */
  ruledOut: string[];
}

export interface ObservedKubelet {
  master: MasterObservation;
  kubelet: KubeletEvidence;
  observation: Observation;
}
