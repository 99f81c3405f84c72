import assert from 'node:assert/strict';
import type { Observation } from '../../domain/cluster/observation.ts';
import { decideRunbook } from '../../domain/run/decide.ts';
import { planOf } from '../../domain/run/plan.ts';
import { defaultPolicy } from '../../domain/run/policy/policy.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { CleanupDecision } from '../../domain/runbooks/cleanup/decide.ts';
import type { CleanupPlan } from '../../domain/runbooks/cleanup/parameters.ts';
import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { digestOf } from '../../lib/digest.ts';
import { observedAt, scripts } from './observations.ts';

/** The ID of the deciding cleanup, which is itself an open run. */
export const cleanupRunId = 'c1ea9000000a';

/** Runs the Cleanup decision after one change to the observation or the decision input. */
export function cleanupVerdict(
  observation: Observation,
  change: (observation: Observation, decision: CleanupDecision) => unknown = () => {},
): Verdict {
  const decision: CleanupDecision = {
    observation,
    request: { cluster: 'lab', requester: 'anna', origin: 'cli' },
    runId: cleanupRunId,
    scripts,
    policy: defaultPolicy,
    open: [cleanupRunId],
    leaseWatched: false,
    now: observedAt,
  };
  change(observation, decision);
  return decideRunbook(cleanup, decision, digestOf);
}

export function cleanupPlanIn(verdict: Verdict): CleanupPlan {
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return planOf<CleanupPlan>('Cleanup', verdict.plan);
}
