import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { EtcdSpaceActivities, SpaceActivityInput } from './activities.ts';
import type { EtcdSpacePlan } from './parameters.ts';

export type SpaceContext = StepContext<EtcdSpacePlan, EtcdSpaceActivities>;

export type SpaceStep = Step<SpaceActivityInput, SpaceContext>;
