import type { ActivityOptions } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import type { StepContext } from '../../domain/run/context.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { Ending, Run } from './run.ts';

/** How a workflow obtains its plan. */
export interface Planner<P extends Plan = Plan> {
  runbook: Runbook<P>;
  /** Observes the cluster once and decides. Rereads the policy, which may change while waiting for approval. */
  observe: (run: Run) => Promise<Verdict>;
  /** The recheck interval and timeout for a `wait` verdict. Defaults to a timeout of minutes. */
  pace?: () => Pace;
}

/** Everything that `runRunbook` needs. It compiles only if the activities and `context` provide all that the steps use. */
export interface WorkflowDefinition<P extends Plan, Extra> extends Planner<P> {
  runbook: Runbook<P, never, NoInfer<StepContext<P, Activities> & Extra>>;
  /** Called once per plan execution, so the result can hold state that the steps share. */
  context?: (run: Run, plan: P) => (label: ActivityOptions) => Extra;
  /** Called for every ending, while the run still holds the cluster's lock. Must not throw. */
  cleanUp?: (run: Run, ending: Ending) => Promise<Ending>;
}

export interface Pace {
  everyMs: number;
  atMostMs: number;
}
