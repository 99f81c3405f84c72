import type { ActivityOptions } from '@temporalio/workflow';
import { watchdogId } from '../../../domain/overrides/override.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { cleanup } from '../../../domain/runbooks/cleanup/runbook.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../../engine/run.ts';
import { clusterActivities, decisionOf, labelled, runHistory } from '../../temporal/activities.ts';

/** Limits an observation to one kind of leftover. `label` identifies the requesting step. */
type ObservationScope = { label: ActivityOptions } & ({ about: 'node'; node: string } | { about: 'pauses' });

export async function observeLeftovers(run: Run, scope?: ObservationScope): Promise<Verdict> {
  const { runId } = run;
  const { cluster } = run.request;
  const { observe } = clusterActivities(cluster);
  const workflowId = recoveryWorkflowId(cluster);
  const label = scope?.label ?? labelled(`Observe ${cluster}`);
  const [{ policy, scripts }, history, observation] = await Promise.all([
    observe.readPolicy.executeWithOptions(labelled('Read the policy'), [{ cluster }]),
    runHistory.recoveryHistory.executeWithOptions(labelled('List open recoveries'), [
      { workflowId, watchdog: watchdogId(cluster) },
    ]),
    observe.observeControlPlane.executeWithOptions(label, [{ cluster }]),
  ]);
  setPolicy(run, policy);
  reportApiRoute(run, observation.api);
  const request = scope?.about === 'node' ? { ...run.request, node: scope.node } : run.request;
  const open = history.open ? [history.open.runId] : [];
  const { leaseWatched } = history;
  const about = scope && { about: scope.about };
  return await decisionOf(cleanup, labelled('Decide'), {
    observation,
    request,
    policy,
    runId,
    scripts,
    open,
    leaseWatched,
    now: now(),
    ...about,
  });
}
