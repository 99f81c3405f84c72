import type { OperatorKind } from '../../diagnosis/revisions.ts';
import type { Plan, RunParameters } from '../../run/plan.ts';

export type RevisionPlan = Plan<'StaticPodRevision', RevisionParameters>;

export interface RevisionParameters extends RunParameters {
  operator: OperatorKind;
  /** The stuck revision, which is the operator's latest. */
  revision: number;
  /** The master on which it is stuck. */
  node: string;
  /** The healthy master whose admin kubeconfig makes the change. */
  executor: string;
  /** Every master that runs the component, in inventory order. */
  masters: string[];
}

export interface RevisionActivityInput {
  cluster: string;
  pins: RevisionParameters;
}
