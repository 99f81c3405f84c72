import { oneOf } from '../../domain/approvals/input-pattern.ts';
import { type ActivityResult, runRefOf } from '../../domain/run/activities.ts';
import type { CleanupPlan } from '../../domain/runbooks/cleanup/parameters.ts';
import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { type CleanupStepId, findOverride } from '../../domain/runbooks/cleanup/steps.ts';
import { type Procedure, stepFailure } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { labelled } from '../temporal/activities.ts';
import { overrideActivities } from '../temporal/override-activities.ts';
import { observeLeftovers, recheckSafeToResume, verifyClean } from './checks.ts';

/** Reverts or removes what a terminated run left behind. */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: cleanup,
    observe: observeLeftovers,
    procedure: cleanUp,
  });
}

/** The steps in order. Each script gets the ID of the original run, to locate that run's backup. */
export function cleanUp(plan: CleanupPlan): Procedure<CleanupStepId> {
  const { cluster, pins: params } = plan;
  // The activity removes only the given run's pause, so it is called once per run.
  const pauses = (params.pauses ?? []).flatMap(({ runs, ...remediator }) =>
    runs.map((runId) => ({ cluster, pins: { runId, remediators: [remediator] } })),
  );
  return {
    // Once for each override. A value that another override or a person has set since then is left unchanged.
    lease: {
      async run({ name: target, label }) {
        const lease = findOverride(params, target)?.lease;
        if (!lease) throw stepFailure(`the plan has no override for ${target}`);
        const { restoreLease } = overrideActivities(cluster).brief;
        const { changed, keyRemains, sentence, evidence } = await restoreLease.executeWithOptions(
          labelled(label),
          [{ cluster, lease }],
        );
        if (keyRemains) throw stepFailure([sentence, ...evidence].join('; '), 'LeaseForeign');
        return { changed, sentence };
      },
    },

    'resume-remediators': {
      recheck: recheckSafeToResume,
      async run(step) {
        const results: ActivityResult[] = [];
        for (const pause of pauses) results.push(await step.activities.resumeRemediators(pause));
        return {
          changed: results.some(({ changed }) => changed),
          sentence: results.map(({ sentence }) => sentence).join('; '),
        };
      },
      alsoChanges: { resumeRemediators: oneOf(pauses) },
    },

    bootstrap: {
      run({ activities }) {
        if (!params.bootstrap) throw stepFailure('the plan specifies no credential');
        const { runId, aborted, server, caSha256 } = params.bootstrap;
        const original = { ...runRefOf(plan), runId };
        if (aborted) return activities.restoreKubeletBackup(original);
        return activities.installDurableBootstrap({ ...original, server, caSha256 });
      },
    },

    // Once for each unfinished run.
    conclude: {
      run: ({ activities, name: runId }) =>
        activities.concludeRun({ ...runRefOf(plan), runId, how: 'cleaned up' }),
    },

    verify: { run: (step) => verifyClean(step, plan) },
  };
}
