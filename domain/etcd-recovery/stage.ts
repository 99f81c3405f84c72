import type { StandingName } from '../cluster/etcd/assessment/standing.ts';
import type { ActResult } from '../run/acts.ts';
import type { Stage } from '../run/stage.ts';
import type { Step, UndoReport } from '../run/step.ts';
import type { EtcdActs, SnapshotTaken } from './acts.ts';
import type { Touches } from './before-change.ts';
import type { PlanInput } from './plan/pinning.ts';
import type { EtcdPins, EtcdPlan } from './plan/pins.ts';

export type EtcdStep = Step<EtcdCase, EtcdStage>;

export interface EtcdCase extends PlanInput {
  pins: EtcdPins;
}

/** The operations available to an EtcdRecovery step. */
export interface EtcdStage extends Stage<EtcdPlan, EtcdActs> {
  /** This run's snapshot, once taken. */
  memory: { snapshot?: SnapshotTaken };
  /** Rechecks the approved plan immediately before a change. `touches` defaults to the member. */
  lookAgain(touches?: Touches): Promise<void>;
  /** Waits until the goal is reached. `recovered` must also hold for the soak time. */
  reach(goal: 'rolled-out' | 'voter' | 'recovered', timeoutMs: number): Promise<ActResult>;
  standingOfTarget(): Promise<StandingName>;
  /** Makes the operator create a revision, disabling its quorum guard only until then. */
  bringRevision(): Promise<ActResult>;
  proveGateRestored(): Promise<UndoReport>;
  /** Returns the error to throw when the plan must not continue. Completed steps are rolled back. */
  withdraw(reason: 'SnapshotNotVerified', because: string, fact: string): Error;
}

export function removal(node: string, paths: string): string {
  return `When no longer needed, run on ${node}: sudo rm -rf -- ${paths}`;
}
