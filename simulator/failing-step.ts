import { activityInfo, getClient } from '@temporalio/activity';
import { failure } from '../activities/failure.ts';
import { recoveryWorkflowId, type RunState, type StepState } from '../domain/run/run.ts';
import type { FailingStep, SimulatedCluster } from './state.ts';

/** Throws if the current activity belongs to the step that was set to fail. An activity is not told its step. */
export async function failIfRequested(cluster: SimulatedCluster): Promise<void> {
  const { failingStep } = cluster;
  if (!failingStep) return;
  const run = activityInfo().workflowExecution;
  if (run?.workflowId !== recoveryWorkflowId(cluster.name)) return;
  const { steps } = await getClient().workflow.getHandle(run.workflowId, run.runId).query<RunState>('state');
  if (!isDue(failingStep, steps)) return;
  if (--failingStep.times === 0) delete cluster.failingStep;
  throw failure('NodeScriptFailed', 'simulated failure, as requested with "cpr practice fail"');
}

/** Later steps count too: the named one may be over, or may only start a workflow and never reach the cluster. */
export function isDue({ step }: FailingStep, steps: readonly Pick<StepState, 'id' | 'state'>[]): boolean {
  const first = typeof step === 'number' ? step - 1 : steps.findIndex(({ id }) => id === step);
  return first >= 0 && steps.slice(first).some(({ state }) => state === 'running');
}
