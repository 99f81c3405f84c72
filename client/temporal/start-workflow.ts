import type { WorkflowStartOptions } from '@temporalio/client';
import { runbookQueue, urgent } from '../../workflows/messages.ts';
import { failure, type FailureText } from '../failure.ts';
import type { WaitOptions } from '../gateway.ts';
import { within } from '../terminal/interruptible.ts';
import type { Session } from './connect.ts';
import { hasName } from './errors.ts';

type StartOptions = Omit<WorkflowStartOptions, 'taskQueue'>;

/** Returns the new run's ID, or undefined if a workflow with this ID is already open. Needs no worker. */
export async function startUnlessOpen(
  { client }: Session,
  type: string,
  options: StartOptions,
): Promise<string | undefined> {
  try {
    const handle = await client.workflow.start(type, {
      ...options,
      taskQueue: runbookQueue,
      priority: urgent,
      workflowIdConflictPolicy: 'FAIL',
      workflowIdReusePolicy: 'ALLOW_DUPLICATE',
    });
    return handle.firstExecutionRunId;
  } catch (error) {
    if (hasName(error, 'WorkflowExecutionAlreadyStartedError')) return undefined;
    throw error;
  }
}

/** Starts a workflow and waits for its result. Throws `TimedOut` with the text `timedOut`. */
export async function startAndWait<Result>(
  { client }: Session,
  type: string,
  options: StartOptions,
  wait: WaitOptions,
  timedOut: FailureText,
): Promise<Result> {
  const handle = await client.workflow.start(type, { ...options, taskQueue: runbookQueue, priority: urgent });
  return within<Result>(wait, handle.result(), () => failure('TimedOut', timedOut));
}
