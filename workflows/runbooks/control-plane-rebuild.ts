import type { Verdict } from '../../domain/run/verdict.ts';
import { controlPlaneRebuild } from '../../domain/runbooks/control-plane-rebuild/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import { now, type Run, setPolicy } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { clusterActivities, decisionOf, labelled, readPolicyOf } from '../temporal/activities.ts';

/** Turns a blank machine into the control plane, from a backup. Started by `cpr rescue --from`. */
export function ControlPlaneRebuild(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, { runbook: controlPlaneRebuild, observe });
}

async function observe(run: Run): Promise<Verdict> {
  const { request, runId } = run;
  const { cluster } = request;
  // The machine may have to pull images.
  const options = { ...labelled('Inspect the machine'), startToCloseTimeout: '8m' } as const;
  const [{ policy, scripts }, observation] = await Promise.all([
    readPolicyOf(cluster),
    clusterActivities(cluster).observe.inspectRebuild.executeWithOptions(options, [{ cluster }]),
  ]);
  setPolicy(run, policy);
  return await decisionOf(controlPlaneRebuild, labelled('Decide'), {
    observation,
    request,
    policy,
    runId,
    scripts,
    now: now(),
  });
}
