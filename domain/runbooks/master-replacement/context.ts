import type { NewMachineActivities } from '../../../activities/new-machine/activities.ts';
import type { EtcdActivities } from '../../../activities/runbooks/etcd-recovery/activities.ts';
import type { ReplacementActivities } from '../../../activities/runbooks/master-replacement/activities.ts';
import type { Plan } from '../../run/plan.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import type { Step } from '../../run/step.ts';
import type { SnapshotContext } from '../etcd-recovery/context.ts';
import type { ReplacementObservation } from './observation.ts';
import type { ReplacementParameters } from './parameters.ts';

export type ReplacementDecision = DecisionInput<ReplacementObservation>;

export interface ReplacementContext<
  Params extends ReplacementParameters = ReplacementParameters,
> extends SnapshotContext<
  Plan<'MasterReplacement', Params>,
  EtcdActivities & NewMachineActivities & ReplacementActivities
> {
  /** Repeats the preflight checks. Throws unless they pass for the approved machines and members. */
  recheck(): Promise<void>;
  /** Starts ReplacedMasterGuard. */
  startGuard(): Promise<void>;
}

export type ReplacementStep<Params extends ReplacementParameters = ReplacementParameters> = Step<
  { pins: Params },
  ReplacementContext<Params>
>;
