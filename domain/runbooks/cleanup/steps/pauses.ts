import type { ActivityResult } from '../../../run/activities.ts';
import { remediatorName } from '../../../run/remediators.ts';
import type { CleanupStep } from '../context.ts';

export const resumeRemediators: CleanupStep = {
  id: 'resume-remediators',
  title: 'Resume health checks',
  when: ({ pins }) => pins.pauses !== undefined,
  text: ({ cluster, pins: { pauses = [] } }) => ({
    sentence: `Resume health checks that finished runs left paused on ${cluster}`,
    target: cluster,
    changes: pauses.map(({ runs, ...remediator }) => ({
      what: remediatorName(remediator),
      from: `paused by run ${runs.join(' and ')}`,
      to: 'no longer paused by that run; pauses set by others are kept',
    })),
    undo: 'not needed: the step only removes the pauses that those runs set',
    proof: 'none of the health checks references a finished run',
    skipMeans: 'the masters have no health monitoring until you resume the health checks listed in the plan',
  }),
  run: async (context) => {
    await context.verifySafeToResume();
    const { cluster, pins } = context.plan;
    const reports: ActivityResult[] = [];
    // The activity removes only the given run's pause, so call it once per run ID.
    for (const { runs, ...remediator } of pins.pauses ?? [])
      for (const runId of runs)
        reports.push(
          await context.activities.resumeRemediators({ cluster, pins: { runId, remediators: [remediator] } }),
        );
    return {
      changed: reports.some(({ changed }) => changed),
      sentence: reports.map(({ sentence }) => sentence).join('; '),
    };
  },
};
