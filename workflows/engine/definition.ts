import type { Plan } from '../../domain/run/plan.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import type { Observe } from './observe/observer.ts';
import type { Procedure } from './procedure.ts';
import type { Ending, Run } from './run.ts';

/** How a workflow obtains its plan. */
export interface Planner<P extends Plan = Plan> {
  runbook: Runbook<P>;
  observe: Observe;
  memory: object;
  /** The recheck interval and timeout for a `wait` verdict. Defaults to a timeout of minutes. */
  pace?: () => Pace;
}

/** Everything that `runRunbook` needs. */
export interface WorkflowDefinition<P extends Plan> extends Omit<Planner<P>, 'memory'> {
  /** What `observe` remembers, if the steps need it too. */
  memory?: object;
  /** Called once per execution of a plan, so its variables hold what the steps pass to each other. */
  procedure: (plan: P) => Procedure;
  /** Called for every ending, while the run still holds the cluster's lock. Must not throw. */
  cleanUp?: (run: Run, ending: Ending) => Promise<Ending>;
}

export interface Pace {
  everyMs: number;
  atMostMs: number;
}
