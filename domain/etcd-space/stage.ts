import type { Stage } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { EtcdSpaceActs } from './acts.ts';
import type { EtcdSpacePins, EtcdSpacePlan } from './pins.ts';

export type SpaceStage = Stage<EtcdSpacePlan, EtcdSpaceActs>;

export type SpaceStep = Step<SpaceCase, SpaceStage>;

export interface SpaceCase {
  cluster: string;
  pins: EtcdSpacePins;
}
