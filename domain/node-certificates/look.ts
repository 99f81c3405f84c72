import type { Reading } from '../cluster/reading.ts';

/**
 * Which nodes wait for certificates, by the API alone (`awaitedBy`). A cluster that was off has thousands of requests, so only their sum
 * is kept.
 */
export interface AwaitedCertificates {
  /** Every Node of the cluster. Masters first, each in the order of their names. */
  nodes: Reading<AwaitingNode[]>;
  /** Requests that no node of the cluster can have made, and that nobody approves here. */
  strangers: StrangeRequests[];
  /** Workers that ssh would refuse. Absent: none. */
  withoutHostKey?: string[];
  /** What our own credential may do. */
  powers: Reading<{ approveClient: boolean; approveServing: boolean }>;
}

export interface AwaitingNode {
  name: string;
  isMaster: boolean;
  ready: 'True' | 'False' | 'Unknown';
  /** How many of its requests for each kind of certificate wait, and fit what its kubelet would ask for. None: it waits for nothing. */
  pending: { client: number; serving: number };
}

export interface StrangeRequests {
  /** `for no Node of this cluster`: completes "12 requests …". */
  because: string;
  count: number;
  /** Names of some of them. */
  examples: string[];
}
