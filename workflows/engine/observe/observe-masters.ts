import type { ActivityOptions } from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { DecisionInput, Runbook } from '../../../domain/run/runbook.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { clusterActivities, decisionOf, labelled, readPolicyOf } from '../../temporal/activities.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../run.ts';

/** The part of the decision input that the activity `Detail` supplies. */
type Details<Detail> = [Detail] extends [never]
  ? object
  : Detail extends keyof Activities
    ? { closer: Awaited<ReturnType<Activities[Detail]>> }
    : object;

/**
 * The standard observation (every master, its kubelet and the platform), plus the runbook's detailed one, if any. It
 * compiles only if the runbook's decision needs nothing else.
 */
export function observeMasters<Detail extends keyof Activities>(
  runbook: Runbook<Plan, NoInfer<DecisionInput & Details<Detail>>, Detail>,
  inspect = (request: RecoveryRequest): Promise<NoInfer<Details<Detail>>> => observeDetails(runbook, request),
): (run: Run) => Promise<Verdict> {
  return async (run) => {
    const { request, runId } = run;
    const { cluster } = request;
    const { observe } = clusterActivities(cluster);
    const [{ policy, scripts }, observation, details] = await Promise.all([
      readPolicyOf(cluster),
      observe.observeControlPlane.executeWithOptions(labelled(`Observe ${cluster}`), [
        {
          cluster,
          ...(runbook.definition?.repairsOutage && {
            withHosts: true,
            withFunctions: true,
            withDifferences: true,
          }),
        },
      ]),
      inspect(request),
    ]);
    setPolicy(run, policy);
    reportApiRoute(run, observation.api);
    const standard: DecisionInput = { observation, request, policy, runId, scripts, now: now() };
    return await decisionOf(runbook, labelled('Decide'), Object.assign(standard, details));
  };
}

/** Runs the runbook's detailed observation, if it has one. */
export async function observeDetails<Detail extends string>(
  { detailActivity, name }: Runbook<Plan, never, Detail>,
  { cluster, node, hangs }: Parameters<Activities['examineKubelets']>[0],
  timeouts: ActivityOptions = {},
): Promise<Details<Detail>> {
  // The casts are needed because the compiler cannot narrow `Details`. Every detail activity accepts a subset of the
  // input of `examineKubelets`, so that type represents all of them.
  if (detailActivity === undefined) return {} as Details<Detail>;
  const activity = clusterActivities(cluster).observe[detailActivity as 'examineKubelets'];
  const input = { cluster, ...ifDefined({ node }), ...(hangs && { hangs }) };
  const label = labelled(`Inspect ${node ?? cluster} for ${name}`);
  return { closer: await activity.executeWithOptions({ ...label, ...timeouts }, [input]) } as Details<Detail>;
}
