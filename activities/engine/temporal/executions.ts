import { getClient } from '@temporalio/activity';
import type { WorkflowExecutionDescription, WorkflowExecutionInfo } from '@temporalio/client';
import { WorkflowNotFoundError } from '@temporalio/common';
import { ifDefined } from '../../../domain/if-defined.ts';
import { nodeRunId } from '../../../domain/run/run.ts';

/**
 * The statuses of a finished workflow. Paused and unrecognized statuses do not count, because another run may start or
 * clean up only after a definite end.
 */
const endedStatuses: readonly string[] = ['COMPLETED', 'FAILED', 'CANCELLED', 'TERMINATED', 'TIMED_OUT'];

export function hasEnded({ status }: Pick<WorkflowExecutionInfo, 'status'>): boolean {
  return endedStatuses.includes(status.name);
}

/** Describes a workflow's latest run, or the given run. Undefined if not found. */
export async function describeRun(
  workflowId: string,
  runId?: string,
): Promise<WorkflowExecutionDescription | undefined> {
  try {
    return await getClient().workflow.getHandle(workflowId, runId).describe();
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return undefined;
    throw error;
  }
}

/** All runs of a workflow, newest first. Temporal's visibility store may lag by a second. */
export function listRuns(workflowId: string, pageSize?: number): AsyncIterable<WorkflowExecutionInfo> {
  const query = `WorkflowId = '${workflowId.replaceAll("'", "''")}'`;
  return getClient().workflow.list({ query, ...ifDefined({ pageSize }) });
}

/** The ID that identifies a recovery on nodes and in objects, derived from the first run in its chain. */
export function nodeRunIdOf(run: WorkflowExecutionDescription): string {
  return nodeRunId(firstRunOf(run));
}

/** The run ID that stays the same across resets. */
export function firstRunOf({ raw, runId }: WorkflowExecutionDescription): string {
  return raw.workflowExecutionInfo?.firstRunId || runId;
}
