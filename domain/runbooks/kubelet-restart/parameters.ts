import type { Plan, RunParameters } from '../../run/plan.ts';
import type { PriorFaults } from '../../run/prior-faults.ts';
import type { OnSingleNode } from '../../run/single-node.ts';
import type { Stall } from './stall.ts';

/** The input to planning. It stays the same as long as the fault does. */
export interface KubeletRestartPlanInput {
  cluster: string;
  node: string;
  because: string;
  pins: KubeletRestartParameters;
}

export interface KubeletRestartParameters extends RunParameters, PriorFaults, OnSingleNode {
  isMaster: boolean;
  stall: Stall;
}

export type KubeletRestartPlan = Plan<'KubeletRestart', KubeletRestartParameters>;
