import type { Plan, RunParameters } from '../../run/plan.ts';
import type { OnSingleNode } from '../../run/single-node.ts';

export type NodeCertificatePlan = Plan<'NodeCertificates', NodeCertificateParameters>;

/**
 * The nodes whose kubelets may get certificates: all nodes, or the named one, rather than those waiting right now. A
 * cluster that was powered off starts over many minutes, and each newly waiting node would invalidate the approvals.
 */
export interface NodeCertificateParameters extends RunParameters, OnSingleNode {
  masters: string[];
  workers: string[];
  /** Worker nodes that cannot be recovered because their SSH host key is unknown, if any. */
  withoutHostKey?: string[];
}

export interface NodeCertificatePlanInput {
  cluster: string;
  /** The node that the user specified. */
  node?: string;
  pins: NodeCertificateParameters;
}
