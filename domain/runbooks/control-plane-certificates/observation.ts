import type { ControlPlaneCertificate } from '../../cluster/host/host.ts';
import type { Component } from '../../cluster/host/programs.ts';
import type { Reading } from '../../cluster/reading.ts';

/** Read over SSH alone. Source: `activities/control-plane-certificates/scripts/inspect-certificates.sh`. */
export interface CertificatesInspection {
  /** In inventory order. Empty on a platform whose operators renew the certificates. */
  masters: { name: string; seen: Reading<InspectedMaster> }[];
}

export interface InspectedMaster {
  certificates: ControlPlaneCertificate[];
  /** Why the kubelet or a component is unhealthy, one phrase each. Empty if all are healthy. */
  faults: string[];
  /** When each running component started, ISO 8601. */
  startedAt: Partial<Record<Component, string>>;
  /** The certificates that other static pods mount. `container` is `namespace/pod/container`. */
  mounts?: { container: string; role: string }[];
  /** Why `startedAt` and `mounts` are unknown. */
  runtimeError?: string;
  /** The version of kubeadm. Absent if kubeadm is not installed or does not run. */
  kubeadm?: string;
  /** The distinct Kubernetes versions in the static pod manifests. */
  versions: string[];
  /** A lower bound for the difference between the clocks of the node and the cpr worker. */
  clockErrorMs: number;
  freeBytes: number;
}

export interface Master extends InspectedMaster {
  name: string;
  source: string;
}
