import type { Assessment } from '../../../cluster/etcd/assessment/assess.ts';
import {
  checkAlarms,
  checkOperator,
  checkSurvivorsAgree,
  type OverrideOwnerRef,
} from '../../../run/etcd/preflight.ts';
import type { EtcdPreflightFailure } from '../../../run/etcd/refusals.ts';
import type { EtcdPolicy } from '../../../run/policy/policy.ts';
import {
  checkLearners,
  checkMemberCount,
  checkSurvivorHealth,
  checkSurvivorsResponded,
  checkTarget,
} from './members.ts';

export interface PreflightOptions {
  policy: EtcdPolicy;
  owner?: OverrideOwnerRef;
}

/**
 * Cluster-wide preflight checks. They run before planning and again immediately before a membership change.
 * `named`: the requested master; undefined means the only broken one.
 */
export function checkEtcdCluster(
  assessment: Assessment,
  named: string | undefined,
  { policy, owner }: PreflightOptions,
): EtcdPreflightFailure | undefined {
  return (
    checkSurvivorsAgree(assessment) ??
    // Before the target check, so that the cluster is never reported as healthy while an alarm is active.
    checkAlarms(assessment) ??
    checkTarget(assessment, named) ??
    checkOperator(assessment.observation, owner) ??
    checkLearners(assessment) ??
    checkMemberCount(assessment) ??
    checkSurvivorsResponded(assessment) ??
    checkSurvivorHealth(assessment, policy.raftGapAtMost)
  );
}
