import type { ActivityResult } from '../../run/activities.ts';
import type { RenewalPlanInput } from './parameters.ts';

/** ControlPlaneCertificates' activities. They use only SSH, and each checks the node first, so it is idempotent. */
export interface RenewalActivities {
  /** Copies the files that the run replaces to its directory on each master. Never overwrites. */
  backUpCertificates(input: RenewalPlanInput): Promise<ActivityResult>;
  /** Renews the planned certificates on all masters, once per run. Restarts nothing. */
  renewWithKubeadm(input: RenewalPlanInput): Promise<ActivityResult>;
  /** Issues the planned kubelet certificates and restarts those kubelets, once per run; unless urgent, one at a time. */
  renewKubeletCertificates(input: RenewalPlanInput): Promise<ActivityResult>;
  /**
   * Restarts the components on `node` that were running before the renewal, and waits until all are healthy. Unless the
   * renewal is urgent, it first waits until the other masters are healthy. Throws `NotYetHealthy` after `timeoutMs`.
   */
  restartControlPlane(input: RenewalPlanInput & { node: string; timeoutMs: number }): Promise<ActivityResult>;
  /** Waits until the postconditions have held on `nodes` for `soakMs`. Throws `NotYetHealthy` after `timeoutMs`. */
  proveCertificatesInUse(
    input: RenewalPlanInput & { nodes: string[]; soakMs: number; timeoutMs: number },
  ): Promise<ActivityResult & { proofs: string[] }>;
}
