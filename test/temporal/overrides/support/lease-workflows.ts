import { ApplicationFailure, condition, defineSignal, setHandler, sleep } from '@temporalio/workflow';
import type { OverrideRef } from '../../../../activities/cluster/overrides/activities.ts';
import type { Stop } from '../../../../workflows/engine/run.ts';
import {
  type OverrideOptions,
  type OverrideResult,
  withOverride,
} from '../../../../workflows/steps/override.ts';
import { overrideActivities } from '../../../../workflows/temporal/override-activities.ts';

export { OverrideLease } from '../../../../workflows/watchdogs/override-lease.ts';

/** The work done under the override: finishes on a signal, fails, or never finishes. */
export type ProbeWork = 'until-told' | 'fail' | 'for-ever';

export const workDone = defineSignal('workDone');
export const stop = defineSignal('stop');

export interface OverrideProbeInput {
  cluster: string;
  terms: OverrideOptions;
  work: ProbeWork;
}

/** A run that only sets one override, the way a runbook does. */
export async function LeaseProbe({
  cluster,
  terms,
  work,
}: OverrideProbeInput): Promise<OverrideResult<string>> {
  let isSignaled = false;
  const run: { request: { cluster: string; requester: string; origin: 'cli' }; stop?: Stop } = {
    request: { cluster, requester: 'ada', origin: 'cli' },
  };
  setHandler(workDone, () => {
    isSignaled = true;
  });
  setHandler(stop, () => {
    run.stop = { how: 'abort', by: 'ada', reason: 'enough' };
  });
  return await withOverride(run, terms, async () => {
    if (work === 'fail') throw ApplicationFailure.nonRetryable('the work failed', 'NotYetHealthy');
    if (work === 'for-ever') await sleep('1 day');
    await condition(() => isSignaled);
    return 'worked';
  });
}

/** A delayed attempt to set an override, long after it has ended. */
export async function LateAttempt(input: OverrideRef): Promise<void> {
  await overrideActivities(input.cluster).brief.setLease(input);
}
