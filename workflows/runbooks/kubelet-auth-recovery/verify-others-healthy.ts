import { ApplicationFailure } from '@temporalio/workflow';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { retryPreflight } from '../../engine/execute/fresh-observation.ts';
import { reportApiRoute, type Run } from '../../engine/run.ts';
import { clusterActivities, decisions, labelled } from '../../temporal/activities.ts';
import { unlessAborted } from '../../temporal/background-task.ts';

/**
 * The approval may be hours old, so the other masters and the signer are rechecked before a kubelet restart. The step
 * blocks after three consecutive failed checks. Returns early if the run is aborted.
 */
export async function verifyOthersHealthy(
  run: Run,
  { cluster, target: node, pins: { rung } }: KubeletPlan,
  line: string,
  lending?: 'lending',
): Promise<void> {
  const about = {
    node,
    ...(rung === undefined ? {} : { rung }),
    ...(lending ? { lending: true as const } : {}),
  };
  const what = lending ? `Not giving ${node} temporary credentials` : `Not restarting ${node}`;
  const { because } = await retryPreflight(run, what, async () => {
    const label = labelled(`${line}: check the other masters`);
    const seen = await unlessAborted(run, () =>
      clusterActivities(cluster).observe.observeControlPlane.executeWithOptions(label, [
        { cluster, ...(lending ? {} : { beforeRestartOf: node }) },
      ]),
    );
    if (!seen) return {};
    reportApiRoute(run, seen.value.api);
    return await decisions.objectToRestart.executeWithOptions(labelled(`${line}: run preflight checks`), [
      { observation: seen.value, ...about },
    ]);
  });
  if (because === undefined) return;
  throw ApplicationFailure.nonRetryable(
    `not ${lending ? 'granting temporary cluster-admin to' : 'restarting'} the kubelet on ${node} now: ${because}`,
    'PreconditionFailed',
  );
}
