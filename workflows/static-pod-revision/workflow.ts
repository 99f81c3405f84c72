import type { RevisionPlan } from '../../domain/runbooks/static-pod-revision/parameters.ts';
import { staticPodRevision } from '../../domain/runbooks/static-pod-revision/runbook.ts';
import { abortMeans, type RevisionStepId } from '../../domain/runbooks/static-pod-revision/steps.ts';
import { abortable } from '../engine/execute/point-of-no-return.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { type Procedure, waitsUpTo } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Forces one new revision of a static pod whose rollout is stuck, and waits until every master runs it. */
export function StaticPodRevision(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: staticPodRevision,
    observe: observeMasters(staticPodRevision),
    procedure: replaceRevision,
  });
}

/** An API server takes minutes to drain its connections and to start again. */
const perMasterMs = 10 * 60_000;

/** The steps in order. */
export function replaceRevision({ cluster, pins: params }: RevisionPlan): Procedure<RevisionStepId> {
  const approved = { cluster, pins: params };
  return {
    // The activity repeats the safety checks itself, on each attempt that has not made the change yet.
    'force-revision': {
      run: (step) => step.pastPointOfNoReturn(() => step.activities.forceNewRevision(approved), abortMeans),
    },

    verify: {
      run({ run, activities, soakMs }) {
        const timeoutMs = params.masters.length * perMasterMs + soakMs;
        return abortable(run, () =>
          activities.verifyRollout({ ...approved, soakMs, timeoutMs }, waitsUpTo(timeoutMs)),
        );
      },
    },
  };
}
