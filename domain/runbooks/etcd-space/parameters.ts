import type { Plan, RunParameters } from '../../run/plan.ts';

export type EtcdSpacePlan = Plan<'EtcdSpace', EtcdSpaceParameters>;

export interface EtcdSpaceParameters extends RunParameters {
  clusterId: string;
  /** Every member, in inventory order. IDs are as in `EtcdMember`. */
  members: { node: string; memberId: string }[];
  /** The master through which the snapshot is taken. */
  executor: { node: string; memberId: string };
}
