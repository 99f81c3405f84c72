import type { Assessment } from '../../cluster/etcd/assessment/assess.ts';
import { firstObjection } from '../../run/refusals.ts';
import type { EtcdPolicy } from '../policy.ts';
import type { EtcdObjection } from '../refusals.ts';
import { agreementObjection, alarmObjection, type LeaseOwner, operatorObjection } from './cluster.ts';
import { countsObjection, fitnessObjection, learnerObjection, targetObjection } from './members.ts';

export interface Asking {
  policy: EtcdPolicy;
  owner?: LeaseOwner;
}

/**
 * Cluster-wide preflight checks. They run before planning and again immediately before a membership change.
 * `named`: the requested master; undefined means the only broken one.
 */
export function clusterObjection(
  assessment: Assessment,
  named: string | undefined,
  { policy, owner }: Asking,
): EtcdObjection | undefined {
  return firstObjection(assessment, [
    agreementObjection,
    // Before the target check, so that the cluster is never reported as healthy while an alarm is active.
    alarmObjection,
    (one: Assessment) => targetObjection(one, named),
    (one: Assessment) => operatorObjection(one.observation, owner),
    learnerObjection,
    countsObjection,
    (one: Assessment) => fitnessObjection(one, policy.raftGapAtMost),
  ]);
}
