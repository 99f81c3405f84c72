import type { KubeletEvidence, MasterObservation, Observation } from '../../observation.ts';
import type { Evidence } from '../../reading.ts';

/**
 * The kubelet fault classes from the operating procedure; see the table in docs/runbooks/kubelet-auth-recovery.md.
 * C9 (several masters at once) is omitted because it does not describe a single kubelet.
 */
export const kubeletClasses = {
  C0: 'not an authentication fault',
  C1: 'the CSR is pending approval',
  C2: 'the CSR is approved but not issued, denied, or failed',
  C3: 'the certificate is missing, but a valid one is in the same directory or the kubelet still authenticates with the one in memory',
  C4: 'no usable certificate; the bootstrap credential is valid',
  C5: 'no usable certificate; the bootstrap credential is rejected or missing',
  C6: 'the certificate file is corrupt, not a symlink, or rejected by the API server',
  C7: 'the kubelet has the wrong identity or a leftover cluster-admin credential',
  C8: 'a fault in the clock, the disk, or the network path to the API server',
} as const;

export type KubeletClass = keyof typeof kubeletClasses;

/** Display names. The codes are stored, but never shown to users. */
export const kubeletClassNames: Record<KubeletClass, string> = {
  C0: 'not an authentication fault',
  C1: 'CSR pending',
  C2: 'CSR not issued',
  C3: 'certificate link missing',
  C4: 'certificate unusable',
  C5: 'bootstrap credential rejected',
  C6: 'certificate corrupt or rejected',
  C7: 'wrong identity',
  C8: 'clock, disk or network fault',
};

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
