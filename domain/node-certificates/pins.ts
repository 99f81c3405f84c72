import type { Plan, RunPins } from '../run/plan.ts';

export type NodeCertificatePlan = Plan<'NodeCertificates', NodeCertificatePins>;

/**
 * The nodes whose kubelets may get certificates. These are all nodes of the cluster, or the one that was named, and not those that wait at
 * this moment: a cluster that was off comes up over many minutes, and each node that joined the others would make the votes void.
 */
export interface NodeCertificatePins extends RunPins {
  masters: string[];
  workers: string[];
  /** Workers that cannot be helped, because ssh has no host key for them. Absent: none. */
  withoutHostKey?: string[];
}
