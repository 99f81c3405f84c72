import { Context } from '@temporalio/activity';

/** Links an audit log entry to the run: `control-plane-recovery, workflow recovery/prod-eu-1 (0b1c…)`. */
export function ourName(): string {
  const { workflowExecution } = Context.current().info;
  if (!workflowExecution) return 'control-plane-recovery';
  return `control-plane-recovery, workflow ${workflowExecution.workflowId} (${workflowExecution.runId})`;
}
