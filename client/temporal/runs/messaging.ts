import { isGrpcServiceError, type WorkflowHandle, type WorkflowStartOptions } from '@temporalio/client';
import { ApplicationFailure, type UpdateDefinition } from '@temporalio/common';
import { retry } from '../../../lib/wait.ts';
import { runbookQueue, urgent } from '../../../workflows/messages.ts';
import { failure, type FailureText } from '../../failure.ts';
import type { WaitOptions } from '../../gateway.ts';
import { within } from '../../terminal/interruptible.ts';
import type { Session } from '../connection/connect.ts';
import { grpcCodes, hasName, isGrpcCode } from '../connection/errors.ts';

/** A worker responds to queries and updates in milliseconds, so no response by this time means none is running. */
export const RESPONSE_TIMEOUT_MS = 8000;

const RETRY_MS = 250;

/** A signature is verified before the response, which can take a busy worker up to 30 seconds. */
const RESULT_TIMEOUT_MS = 40_000;

export function withinDeadline<T>({ client }: Session, call: () => Promise<T>): Promise<T> {
  return client.withDeadline(Date.now() + RESPONSE_TIMEOUT_MS, call);
}

/**
 * Temporal buffers one query per run and rejects the next ("consistent query buffer is full"). Two users watching the
 * same run on a busy worker can trigger that, so rejected queries are retried until the deadline.
 */
export async function sendQuery<T>(session: Session, query: () => Promise<T>): Promise<T> {
  return retry(() => withinDeadline(session, query), {
    when: (error) => isGrpcCode(error, grpcCodes.resourceExhausted),
    timeoutMs: RESPONSE_TIMEOUT_MS,
    everyMs: RETRY_MS,
  });
}

/**
 * Sends an update and returns its result. A missing worker is detected in seconds, though the result may take longer.
 * If Temporal does not accept updates, sends the signal of the same name and returns a note that there is no response.
 */
export async function sendMessage<Answer, Sent>(
  session: Session,
  handle: WorkflowHandle,
  update: UpdateDefinition<Answer, [Sent | undefined]>,
  message: Sent,
  updateId?: string,
): Promise<Answer | string> {
  const args: [Sent | undefined] = [message];
  const options = { waitForStage: 'ACCEPTED', args, ...(updateId ? { updateId } : {}) } as const;
  try {
    return await withResend(async () => {
      const accepted = await withinDeadline(session, () => handle.startUpdate(update, options));
      return await session.client.withDeadline(Date.now() + RESULT_TIMEOUT_MS, () => accepted.result());
    });
  } catch (error) {
    const why = updateUnavailableReason(error);
    if (why === undefined) throw error;
    await withinDeadline(session, () => handle.signal(update.name, message));
    return `Sent without confirmation, because ${why}. Run \`cpr status\` or \`cpr report\` to check whether it was accepted.`;
  }
}

/**
 * Temporal limits a run to 2,000 accepted updates in total and 10 in flight. Signals have separate limits, so a flood
 * of approvals cannot block an abort.
 */
function updateUnavailableReason(error: unknown): string | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  const errorDetails = isGrpcServiceError(cause) ? cause.details : '';
  if (/limit on .*updates/.test(errorDetails)) return 'this run has reached its update limit';
  // The default before version 1.25.
  if (/^UpdateWorkflowExecution .*disabled/.test(errorDetails)) return 'updates are disabled in Temporal';
  return undefined;
}

/** Resends an update that Temporal discarded, or that reached the run one workflow task too early. */
export async function withResend<T>(send: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await send();
    } catch (error) {
      const cause = error instanceof Error ? error.cause : undefined;
      if (!(tries < 3 && isDiscardedTask(cause)) && !(tries === 1 && mayBeEarly(cause))) throw error;
    }
  }
}

/** If another event arrives just as a message completes a run, the server discards the workflow task and the message. */
function isDiscardedTask(cause: unknown): boolean {
  return isGrpcServiceError(cause) && cause.details.includes('unexpected workflow task failure');
}

/**
 * After a worker is killed, a query can show a plan or a blocked step whose workflow task has not run yet. An
 * update that is sent at that moment joins the task, and is refused because it is validated before the task
 * runs. By the time the refusal arrives, the task has run, so a second attempt can succeed.
 */
function mayBeEarly(cause: unknown): boolean {
  const refusals = ['NoGateOpen', 'GateClosed', 'WrongGate', 'NothingBlocked', 'WrongStep'];
  return cause instanceof ApplicationFailure && refusals.includes(cause.type ?? '');
}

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
