import { isCancellation, workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { canAssess, sightingOf } from '../../domain/cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Sighting } from '../../domain/cluster/etcd/sighting.ts';
import { isReached } from '../../domain/cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { hasMemberProblem, unreachableIn } from '../../domain/diagnosis/findings/etcd/member-problems.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import type { HealthCheckResult } from '../messages.ts';
import { clusterActivities, labelled } from '../temporal/activities.ts';
import { patchedBefore050 } from '../temporal/patches.ts';

/**
 * Inspects the etcd members, their files and the operator. This takes several seconds, so it runs only if the first
 * observation found a member problem. Returns undefined if it was skipped, failed or took more than `leftMs`.
 */
export async function observeMembers(
  observation: Observation,
  leftMs = Infinity,
): Promise<EtcdObservation | undefined> {
  if (leftMs <= 0 || !hasMemberProblem(observation)) return undefined;
  const { cluster, api, masters } = observation;
  if (!api.known && !masters.some(isReached) && patchedBefore050('second-look-if-reached')) return undefined;
  const before = previousSighting(cluster);
  const input = {
    cluster,
    ...ifDefined({ before }),
    silent: unreachableIn(observation),
    forDiagnosis: true,
  };
  const options = {
    ...labelled(`Observe etcd on ${cluster}`),
    scheduleToCloseTimeout: Math.min(60_000, leftMs),
  };
  try {
    return await clusterActivities(cluster).observe.observeEtcd.executeWithOptions(options, [input]);
  } catch (error) {
    if (isCancellation(error)) throw error;
    // The first observation is still useful on its own.
    return undefined;
  }
}

/**
 * Stored in the result for the next scheduled check, because a fault must be observed twice, minutes apart. Empty
 * if the members cannot be assessed, since no runbook can then repair a member.
 */
export function sightingToStore(etcd: EtcdObservation | undefined): Pick<HealthCheckResult, 'etcd'> {
  if (!canAssess(etcd)) return {};
  const sighting = sightingOf(etcd);
  return { etcd: sighting === undefined ? {} : { sighting } };
}

/** Returns the previous check's sighting. Validates it, because it may come from an older version. */
function previousSighting(cluster: string): Sighting | undefined {
  const last = fieldsOf(workflowInfo().lastResult);
  const sighting = last?.cluster === cluster ? fieldsOf(fieldsOf(last.etcd)?.sighting) : undefined;
  const { fault, since, rollOut, rollOutSince, last: newest } = sighting ?? {};
  const all = [fault, since, rollOut, rollOutSince, newest];
  if (!all.every((one) => typeof one === 'string')) return undefined;
  return { fault, since, rollOut, rollOutSince, last: newest } as Sighting;
}
