import type { ActivityResult, RunRef } from '../../run/activities.ts';

/** NodeCertificates' activities. On a retry, each continues with the nodes that are still waiting. */
export interface NodeCertificateActivities {
  /**
   * Approves the client CSRs and then the serving CSRs of these nodes, `atOnce` nodes in parallel. Only matching CSRs
   * are approved (`createCsrMatcher`), one per certificate (`chooseClientCsr`, `chooseServingCsr`). If the kubelet's
   * CSR cannot be distinguished from others, the kubelet is restarted (once per `attempt`) and the single CSR that
   * follows is approved; if two follow, neither is. `checkEtcdMajority` must pass before a master is changed.
   */
  approveNodes(
    input: Omit<RunRef, 'node'> & { nodes: string[]; atOnce: number; attempt: number },
  ): Promise<ActivityResult & { left: UnrecoveredNode[] }>;
  /** Waits until these nodes are Ready with serving certificates for `soakMs`. Throws `NotYetHealthy` on timeout. */
  proveNodesServe(input: {
    cluster: string;
    nodes: string[];
    soakMs: number;
    timeoutMs: number;
  }): Promise<ActivityResult & { proofs: string[] }>;
}

/** A node that needs manual attention: it was unreachable, or two of its CSRs arrived at the same time. */
export interface UnrecoveredNode {
  node: string;
  /** Without a final period. */
  because: string;
}
