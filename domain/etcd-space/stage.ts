import type { StepContext } from '../run/stage.ts';
import type { Step } from '../run/step.ts';
import type { EtcdSpaceActivities } from './acts.ts';
import type { EtcdSpaceParameters, EtcdSpacePlan } from './pins.ts';

export type SpaceContext = StepContext<EtcdSpacePlan, EtcdSpaceActivities>;

export type SpaceStep = Step<SpacePlanInput, SpaceContext>;

export interface SpacePlanInput {
  cluster: string;
  pins: EtcdSpaceParameters;
}
