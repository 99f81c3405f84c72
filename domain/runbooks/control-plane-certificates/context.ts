import type { RenewalActivities } from '../../../activities/runbooks/control-plane-certificates/activities.ts';
import type { StepContext } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import type { RenewalPlan, RenewalPlanInput } from './parameters.ts';

/** `restarted`: the masters whose restart step has finished, so not those that a user skipped. */
export type RenewalContext = StepContext<RenewalPlan, RenewalActivities> & { restarted: Set<string> };

export type RenewalStep = Step<RenewalPlanInput, RenewalContext>;
