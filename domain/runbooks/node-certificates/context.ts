import type { NodeCertificateActivities } from '../../../activities/runbooks/node-certificates/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Plan, RunParameters } from '../../run/plan.ts';
import type { OnSingleNode } from '../../run/single-node.ts';
import type { Step } from '../../run/step.ts';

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

export type NodeCertificateStep = Step<NodeCertificatePlanInput, NodeCertificateContext>;

export interface NodeCertificatePlanInput {
  cluster: string;
  /** The node that the user specified. */
  node?: string;
  pins: NodeCertificateParameters;
}

/** The operations available to NodeCertificates steps. */
export interface NodeCertificateContext extends StepContext<NodeCertificatePlan, NodeCertificateActivities> {
  memory: NodeCertificateMemory;
}

/** State that steps pass to later steps. */
export interface NodeCertificateMemory {
  /** Counts the `approveNodes` calls: each restarts a kubelet at most once. */
  attempt: number;
  /** Nodes that received their certificates. */
  approved: Set<string>;
  /** Nodes that need manual attention, with the reason. */
  unrecovered: Map<string, string>;
}

export function newMemory(): NodeCertificateMemory {
  return { attempt: 0, approved: new Set(), unrecovered: new Map() };
}
