import type { Plan, RunParameters } from '../../run/plan.ts';

export interface MasterRenewal {
  node: string;
  /** By their names in `kubeadm certs renew`. Empty if only the kubelet needs a certificate. */
  certificates: string[];
  kubelet: boolean;
  /** The containers of other static pods that mount one of these certificates, as `namespace/pod/container`. */
  containers?: string[];
}

export interface RenewalParameters extends RunParameters {
  /** In the order of their restarts. */
  masters: MasterRenewal[];
  /**
   * `rolling`: a master restarts only while all others are healthy, and they keep serving. `downtime`: likewise, but
   * there are too few others to keep serving. `urgent`: the control plane is impaired, and restarts do not wait for it.
   */
  mode: 'rolling' | 'downtime' | 'urgent';
  /** The masters that could not be inspected. Their certificates have probably expired too. */
  uninspected?: string[];
  ownTokenExpired: boolean;
}

/** The input to planning. It stays the same as long as the fault does. */
export interface RenewalPlanInput {
  cluster: string;
  pins: RenewalParameters;
}

export type RenewalPlan = Plan<'ControlPlaneCertificates', RenewalParameters>;

export function renewalDirectory(runId: string): string {
  return `/var/lib/certificate-recovery/${runId}`;
}

export function containersOn(masters: MasterRenewal[], node: string): string[] {
  return masters.find((master) => master.node === node)?.containers ?? [];
}
