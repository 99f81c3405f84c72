import type { ActivityOptions } from '@temporalio/workflow';
import type { Activities, DetailedObservations } from '../../activities/contract.ts';
import type { StepContext } from '../../domain/run/context.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import type { Step } from '../../domain/run/step.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { Run } from './run.ts';

export type ActivityName = keyof Activities;

/** How a workflow obtains its plan. */
export interface Planner<P extends Plan = Plan> {
  runbook: Runbook<P>;
  /** Observes the cluster once and decides. Rereads the policy, which may change while waiting for approval. */
  observe: (run: Run) => Promise<Verdict>;
  /** The recheck interval and timeout for a `wait` verdict. Defaults to a timeout of minutes. */
  pace?: () => Pace;
}

/**
 * Everything that `runRunbook` needs. The steps compile only if `activities` and `context` together provide all that they
 * use. `Extra` is the runbook's own part of the step context.
 */
export interface WorkflowDefinition<P extends Plan, Name extends ActivityName, Extra> extends Planner<P> {
  runbook: Runbook<P> & { detailActivity?: keyof DetailedObservations };
  steps: readonly Step<never, NoInfer<StepContext<P, Pick<Activities, Name>> & Extra>>[];
  /** The activities that steps call as `context.activities`. They run on the cluster's task queue. */
  activities: readonly Name[];
  /** Their timeouts and retries. A step can override them for one call. */
  retryPolicy: ActivityOptions;
  /** Called once per plan execution, so the result can hold state that the steps share. */
  context?: (run: Run, plan: P) => (label: ActivityOptions) => Extra;
}

export interface Pace {
  everyMs: number;
  atMostMs: number;
}
