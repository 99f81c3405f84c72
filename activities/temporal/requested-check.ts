import { getClient } from '@temporalio/activity';
import type { CheckedFindings } from '../../domain/diagnosis/since.ts';

/** The latest health check that a user or an alert requested. */
export async function readRequestedCheck({
  cluster,
}: {
  cluster: string;
}): Promise<CheckedFindings | undefined> {
  const { workflow } = getClient();
  const name = cluster.replaceAll("'", "''");
  const query = `WorkflowType = 'HealthCheck' AND ExecutionStatus = 'Completed' AND (WorkflowId STARTS_WITH 'diagnose/${name}/' OR WorkflowId = 'alert/${name}')`;
  const listed = await workflow.list({ query, pageSize: 1 })[Symbol.asyncIterator]().next();
  if (listed.done) return undefined;
  const { workflowId, runId } = listed.value;
  const { at, since, findings } = (await workflow.getHandle(workflowId, runId).result()) as CheckedFindings;
  return { at, ...(since && { since }), findings: findings.map(({ severity }) => ({ severity })) };
}
