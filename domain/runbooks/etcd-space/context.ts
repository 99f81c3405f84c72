import type { EtcdSpaceActivities } from '../../../activities/runbooks/etcd-space/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { EtcdSpacePlan, SpaceActivityInput } from './parameters.ts';

export type SpaceContext = StepContext<EtcdSpacePlan, EtcdSpaceActivities>;

export type SpaceStep = Step<SpaceActivityInput, SpaceContext>;
