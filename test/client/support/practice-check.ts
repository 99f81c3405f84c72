import { activitiesOn } from '../../../activities/simulator/activities.ts';
import { type PracticeFaultName, practiceFaults } from '../../../activities/simulator/faults.ts';
import { newCluster } from '../../../activities/simulator/file.ts';
import type { Gateway } from '../../../client/gateway.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { resultOf } from '../../../domain/diagnosis/result.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { now } from './states.ts';

/** What a check of a practice cluster found a minute ago. */
export async function practiceCheck(fault?: PracticeFaultName, cluster = 'lab') {
  const [model, at] = [newCluster(cluster, {}), new Date(now - 60_000)];
  if (fault) practiceFaults[fault].inject(model, 'master-1', at);
  const observation = await activitiesOn(model, () => at).observeControlPlane({ cluster, briefIfWell: true });
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'test'));
  return resultOf(observation, findings);
}

/** A Temporal in which these are the latest scheduled checks. */
export function withChecks(...results: HealthCheckResult[]): Pick<Gateway, 'checks' | 'latestCheckResult'> {
  const schedule = { everyMs: 300_000, paused: false, note: '' };
  return {
    checks: async () =>
      new Map(
        results.map(({ cluster, at }) => [
          cluster,
          { schedule, lastAt: at, scheduled: [{ workflowId: cluster, runId: cluster }] },
        ]),
      ),
    latestCheckResult: async ({ scheduled }) =>
      results.find(({ cluster }) => cluster === scheduled[0]?.runId),
  };
}

export const withoutWorkers: Pick<Gateway, 'missingWorkers'> = {
  missingWorkers: async (clusters) => ({ workflows: true, clusters: [...clusters] }),
};
