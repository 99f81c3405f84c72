import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import {
  type ChildWorkflowHandle,
  ParentClosePolicy,
  startChild,
  WorkflowIdReusePolicy,
} from '@temporalio/workflow';
import { urgent } from '../messages.ts';

/** Starts a child workflow that outlives this one. Returns undefined if a workflow with that ID is already open. */
export async function startDetached(
  type: string,
  workflowId: string,
  input: object,
  [staticSummary, staticDetails]: [string, string],
): Promise<ChildWorkflowHandle<() => Promise<unknown>> | undefined> {
  try {
    return await startChild<() => Promise<unknown>>(type, {
      workflowId,
      args: [input] as never,
      parentClosePolicy: ParentClosePolicy.ABANDON,
      workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
      priority: urgent,
      staticSummary,
      staticDetails,
    });
  } catch (error) {
    if (error instanceof WorkflowExecutionAlreadyStartedError) return undefined;
    throw error;
  }
}
