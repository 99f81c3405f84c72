import type { KubeletActs } from '../kubelet-auth-recovery/acts.ts';
import type { Plan, RunPins } from '../run/plan.ts';
import type { PriorFaults } from '../run/proof/kubelet.ts';
import type { Stage } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { KubeletRestartActs } from './acts.ts';
import type { Stall } from './stall.ts';

/** The input to planning. It stays the same as long as the fault does. */
export interface KubeletRestartCase {
  cluster: string;
  node: string;
  because: string;
  pins: KubeletRestartPins;
}

export interface KubeletRestartPins extends RunPins, PriorFaults {
  isMaster: boolean;
  stall: Stall;
}

export type KubeletRestartPlan = Plan<'KubeletRestart', KubeletRestartPins>;

/** Includes one KubeletAuthRecovery activity, which records the run's outcome on the node. */
export type KubeletRestartStage = Stage<
  KubeletRestartPlan,
  KubeletRestartActs & Pick<KubeletActs, 'concludeRun'>
>;

export type KubeletRestartStep = Step<KubeletRestartCase, KubeletRestartStage>;
