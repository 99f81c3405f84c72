import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { Runbook } from '../../../domain/run/runbook.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { clusterActivities, decisionOf, labelled, readPolicyOf } from '../../temporal/activities.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../run.ts';
import { observeDetails } from './observe-details.ts';

/** The standard observation (every master, its kubelet and the platform), plus the runbook's detailed one, if any. */
export function observeMasters(
  runbook: Runbook,
  details = (request: RecoveryRequest) => observeDetails(runbook, request),
): (run: Run) => Promise<Verdict> {
  return async (run) => {
    const { request, runId } = run;
    const { cluster } = request;
    const { observe } = clusterActivities(cluster);
    const [{ policy, scripts }, observation, closer] = await Promise.all([
      readPolicyOf(cluster),
      observe.observeControlPlane.executeWithOptions(labelled(`Observe ${cluster}`), [{ cluster }]),
      details(request),
    ]);
    setPolicy(run, policy);
    reportApiRoute(run, observation.api);
    return await decisionOf(runbook, labelled('Decide'), {
      observation,
      ...closer,
      request,
      policy,
      runId,
      scripts,
      now: now(),
    });
  };
}
