import type { Observation } from '../../domain/cluster/observation.ts';
import { existing, type Reading } from '../../domain/cluster/reading.ts';
import { type OperatorKind, redeploymentReason } from '../../domain/diagnosis/revisions.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type {
  RevisionActivityInput,
  RevisionParameters,
} from '../../domain/runbooks/static-pod-revision/parameters.ts';
import { checkBeforeForcing } from '../../domain/runbooks/static-pod-revision/preflight.ts';
import { observeControlPlane } from '../cluster/control-plane/observe-control-plane.ts';
import { canI } from '../cluster/control-plane/read-permissions.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { setRedeploymentReason } from '../cluster/platform/force-redeployment.ts';
import { parseStaticPodOperator } from '../cluster/platform/parse-operators.ts';
import { failure } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';

export const revisionOperators: OperatorKind[] = ['kubeapiserver', 'kubecontrollermanager', 'kubescheduler'];

/** The operators whose resource cpr may patch. Only this runbook asks, so a health check costs no more. */
export function readRevisionPermissions(access: ClusterAccess): Promise<Reading<OperatorKind[]>> {
  const patch = { group: 'operator.openshift.io', verb: 'patch', name: 'cluster' };
  const permitted = withApi(access, async (api) => {
    const allowed = await Promise.all(
      revisionOperators.map((kind) => canI(api, { ...patch, resource: `${kind}s` })),
    );
    return revisionOperators.filter((_, index) => allowed[index]);
  });
  return readingOf(permitted, 'POST selfsubjectaccessreviews');
}

/** An attempt that finds the run's own value needs no checks, and would fail them: the rollout has begun. */
export async function forceNewRevision(
  access: ClusterAccess,
  { pins }: RevisionActivityInput,
): Promise<ActivityResult> {
  const { operator: kind } = pins;
  const observation = await observeControlPlane(access.cluster, access.transport, access.signal);
  const observed = existing(observation.platform.operators)?.find((one) => one.kind === kind);
  return await setRedeploymentReason(access, { kind, reason: redeploymentReason(pins) }, (object) => {
    requireSafeToForce(observation, pins);
    // The observation takes seconds, in which the operator or an administrator may have acted.
    const current = parseStaticPodOperator(kind, object);
    if (current.forceRedeploymentReason !== observed?.forceRedeploymentReason)
      throw notForced('someone else has just forced one');
    const { platform } = observation;
    const operators = { ...platform.operators, value: [current] };
    requireSafeToForce({ ...observation, platform: { ...platform, operators } }, pins);
  });
}

export function requireSafeToForce(observation: Observation, pins: RevisionParameters): void {
  const because = checkBeforeForcing(observation, pins);
  if (because !== undefined) throw notForced(because);
}

function notForced(because: string): Error {
  return failure('PreconditionFailed', `not forcing a revision now: ${because}`, { unbegun: true });
}
