import type { CsrPredicate } from '../../../cluster/kubelet/names.ts';
import type { PlannedRemediator } from '../../../cluster/platform-view.ts';
import type { Plan, RunParameters } from '../../../run/plan.ts';
import type { PriorFaults } from '../../../run/prior-faults.ts';
import type { OnSingleNode } from '../../../run/single-node.ts';
import type { StrategyCode } from '../strategies/strategy.ts';

export type KubeletPlan = Plan<'KubeletAuthRecovery', KubeletParameters>;

/** The plan parameters of KubeletAuthRecovery. */
export interface KubeletParameters extends RunParameters, PriorFaults, OnSingleNode {
  /** Server and CA for both bootstrap kubeconfigs, taken from the node's own kubeconfig. */
  server: string;
  caSha256: string;
  /** Hash of the bootstrap kubeconfig to replace, or `missing`. */
  bootstrapSha256: string;
  /** Criteria for the single CSR that may be approved. */
  csr: CsrPredicate;
  /** Read it with `strategyOf`. */
  rung?: StrategyCode;
  /** The file on the node that supplies the server and CA. Defaults to the kubelet's own kubeconfig. */
  source?: string;
  /** relinkCertificate: the new target of the symlink. */
  kept?: FileWithHash;
  /** signWithLocalCa: the CA certificate, and the hash of the kubelet's kubeconfig or `missing`. */
  signing?: { issuer: FileWithHash; kubeconfigSha256: string };
  /**
   * signWithLocalCa: the kubelet does not work at all, so any activity after the certificate is installed shows that
   * the certificate works.
   */
  wasDown?: true;
  /** SHA-256 of a readable client certificate file that the restart quarantines. */
  unusable?: string;
  /** adminBootstrap, adminKubeconfig: the admin kubeconfig. */
  admin?: FileWithHash;
  /** Paused during the run, because they might remediate the master. */
  remediators?: PlannedRemediator[];
  /** The cluster has operators, and the run waits until they report the node healthy. */
  platform?: true;
  /** ClusterOperators that were unhealthy before the node failed. The run does not wait for them. */
  unwellBefore?: string[];
  /** A long-lived bootstrap kubeconfig cannot be created now, so follow-up is required. */
  bootstrapOwed?: true;
}

export interface FileWithHash {
  path: string;
  sha256: string;
}

/** Every plan with such a step has the parameter. Throws rather than guessing. */
export function requiredParameter<T>(value: T | undefined): T {
  if (value === undefined) throw new TypeError('the plan is missing a required parameter');
  return value;
}
