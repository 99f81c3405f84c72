import type { CsrPredicate } from '../../cluster/kubelet/names.ts';
import type { RemediatorPin } from '../../cluster/platform-view.ts';
import type { Plan, RunPins } from '../../run/plan.ts';
import type { PriorFaults } from '../../run/proof/kubelet.ts';
import type { Rung } from '../rungs/rung.ts';

export type KubeletPlan = Plan<'KubeletAuthRecovery', KubeletPins>;

/** The facts to which the steps of KubeletAuthRecovery are pinned. */
export interface KubeletPins extends RunPins, PriorFaults {
  /** Server and certificate authority of both bootstrap files: those of the node's own kubeconfig. */
  server: string;
  caSha256: string;
  /** Hash of the bootstrap file to be replaced, or `missing`. */
  bootstrapSha256: string;
  /** The one request that may be approved. */
  csr: CsrPredicate;
  /** Absent in old plans: R2b, which was the only one then. */
  rung?: Rung;
  /** The file on the node with the server and the CA; absent: the kubelet's own kubeconfig. */
  source?: string;
  /** R1: the file that the link will lead to. */
  kept?: PinnedFile;
  /** SHA-256 of a client certificate file that the restart moves aside although it can be read. */
  unusable?: string;
  /** R4a, R4b: the admin kubeconfig. */
  admin?: PinnedFile;
  /** Paused meanwhile, because they might act on the master. */
  remediators?: RemediatorPin[];
  /** The cluster has operators, and the run waits until they accept the node. */
  platform?: true;
  /** ClusterOperators that were unwell before the node was, and are not waited for. */
  unwellBefore?: string[];
  /** No durable bootstrap file can be made now; it is still owed after the run. */
  bootstrapOwed?: true;
}

export interface PinnedFile {
  path: string;
  sha256: string;
}
