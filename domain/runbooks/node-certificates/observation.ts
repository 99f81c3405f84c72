import type { Reading } from '../../cluster/reading.ts';

/**
 * The nodes that are waiting for certificates, based only on the API (`summarizePendingCsrs`). A cluster that was
 * powered off has thousands of CSRs, so only counts are kept.
 */
export interface PendingCertificates {
  /** Every Node in the cluster: masters first, then by name. */
  nodes: Reading<NodeCsrStatus[]>;
  /** CSRs that no node in the cluster could have submitted. They are never approved. */
  strangers: UnmatchedCsrs[];
  /** Worker nodes with no known SSH host key, if any. */
  withoutHostKey?: string[];
  /** The permissions of cpr's own credential. */
  powers: Reading<{ approveClient: boolean; approveServing: boolean }>;
}

export interface NodeCsrStatus {
  name: string;
  isMaster: boolean;
  ready: 'True' | 'False' | 'Unknown';
  /** The number of pending, matching CSRs per certificate type. Zero for both: the node is not waiting. */
  pending: { client: number; serving: number };
}

export function isWaiting({ pending }: NodeCsrStatus): boolean {
  return pending.client + pending.serving > 0;
}

export interface UnmatchedCsrs {
  /** Completes "12 CSRs …", for example `for a Node that is not in this cluster`. */
  because: string;
  count: number;
  /** The names of a few of the CSRs. */
  examples: string[];
}

/** A node that needs manual attention: it was unreachable, or two of its CSRs arrived at the same time. */
export interface UnrecoveredNode {
  node: string;
  /** Without a final period. */
  because: string;
}
