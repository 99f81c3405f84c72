import type { NewMachineActivities } from '../../../activities/new-machine/activities.ts';
import type { verifyPlatform } from '../../../activities/platform/verify-platform.ts';
import type { EtcdActivities } from '../../../activities/runbooks/etcd-recovery/activities.ts';
import type { ReplacementActivities } from '../../../activities/runbooks/master-replacement/activities.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { StepTimeouts } from '../../run/context.ts';
import type { Plan } from '../../run/plan.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import type { Step } from '../../run/step.ts';
import type { SnapshotContext } from '../../run/steps/snapshot.ts';
import type { ReplacementObservation } from './observation.ts';
import type { NamedNode } from './openshift/observation.ts';
import type { NewNodeInput } from './openshift/parameters.ts';
import type { ReplacementParameters } from './parameters.ts';

export type ReplacementDecision = DecisionInput<ReplacementObservation>;

interface PlatformActivities {
  verifyPlatform: (input: Parameters<typeof verifyPlatform>[1]) => ReturnType<typeof verifyPlatform>;
}

export interface ReplacementContext<
  Params extends ReplacementParameters = ReplacementParameters,
> extends SnapshotContext<
  Plan<'MasterReplacement', Params>,
  EtcdActivities & NewMachineActivities & ReplacementActivities & PlatformActivities
> {
  /** `node`: the Node that the platform provided. `recorded`: the name that this run last gave the inventory. */
  memory: SnapshotContext['memory'] & { node?: NamedNode; recorded?: string };
  /** For read-only waits, which an abort ends immediately. */
  abortable<T>(wait: () => Promise<T>): Promise<T>;
  /** Like `abortable`, for an activity that may wait for days. It must use the given timeouts. */
  waitForPerson<T>(wait: (timeouts: StepTimeouts) => Promise<T>): Promise<T>;
  /** Makes the etcd operator create a revision, disabling its quorum guard only until then. */
  bringRevision(input: NewNodeInput): Promise<ActivityResult>;
  verifyQuorumGuardRestored(): Promise<ActivityResult>;
  /** Repeats the preflight checks. Throws unless they pass for the approved machines and members. */
  recheck(): Promise<void>;
  /** Starts ReplacedMasterGuard. */
  startGuard(): Promise<void>;
}

export type ReplacementStep<Params extends ReplacementParameters = ReplacementParameters> = Step<
  { pins: Params },
  ReplacementContext<Params>
>;
