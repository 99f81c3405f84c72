import type { ActivityOptions } from '@temporalio/workflow';
import type { Plan } from '../../domain/run/plan.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { Run } from './run.ts';

/** A runbook and the workflow-side hooks that `runRunbook` needs. */
export interface WorkflowDefinition {
  runbook: Runbook;
  /** Observes the cluster once and decides. Rereads the policy, which may change while waiting for approval. */
  observe: (run: Run) => Promise<Verdict>;
  /** Builds the runbook-specific part of the step context. Called once per plan execution. */
  context?: (run: Run, plan: Plan) => (label: ActivityOptions) => object;
  /** The recheck interval and timeout for a `wait` verdict. Defaults to a timeout of minutes. */
  pace?: () => Pace;
}

export interface Pace {
  everyMs: number;
  atMostMs: number;
}
