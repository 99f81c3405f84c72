import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { EtcdSpaceActivities } from './activities.ts';
import type { EtcdSpaceParameters, EtcdSpacePlan } from './parameters.ts';

export type SpaceContext = StepContext<EtcdSpacePlan, EtcdSpaceActivities>;

export type SpaceStep = Step<SpacePlanInput, SpaceContext>;

export interface SpacePlanInput {
  cluster: string;
  pins: EtcdSpaceParameters;
}
