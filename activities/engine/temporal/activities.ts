import { Context, getClient } from '@temporalio/activity';
import type { WorkflowExecutionDescription } from '@temporalio/client';
import { advanceIncident, type AdvanceIncidentInput } from '../../../domain/incidents/advance.ts';
import type { RunNotification } from '../../../domain/notifications/notification.ts';
import { notificationFor, terminatedUnread } from '../../../domain/notifications/text.ts';
import { nodeRunId, recoveryWorkflowId } from '../../../domain/run/run.ts';
import { readTerminated } from '../../../lib/terminated-run.ts';
import { describeRun, hasEnded, nodeRunIdOf } from './executions.ts';
import { reportCheck, reportNotice } from './incident.ts';
import { readInterruptions } from './interruptions.ts';
import { awaitBrake, readBrake } from './pause.ts';
import { readRequestedCheck, recoveryHistory } from './recovery-history.ts';
import { awaitRunOver } from './run-over.ts';

export const runHistoryActivities = {
  recoveryHistory,
  awaitRunOver,
  readBrake,
  awaitBrake,
  reportCheck,
  reportNotice,
  advanceIncident: async (input: AdvanceIncidentInput) => advanceIncident(input),
  readRequestedCheck,
  readRunEnd,
  readInterruptions,
};

/**
 * After this many attempts, a terminated run is reported without its state. The state of a run that no worker can
 * replay is unreadable, and that is a likely reason for terminating it.
 */
const STATE_ATTEMPTS = 3;

/** How a recovery has ended, following resets. For a terminated one, returns its notification. */
async function readRunEnd({
  cluster,
  firstRun,
}: {
  cluster: string;
  firstRun: string;
}): Promise<{ status: 'open' | 'closed' } | { status: 'terminated'; notice: RunNotification }> {
  const run = await lastExecution(recoveryWorkflowId(cluster), firstRun);
  if (run && !hasEnded(run)) return { status: 'open' };
  if (run?.status.name !== 'TERMINATED') return { status: 'closed' };
  const { workflowId, runId, type: runbook, closeTime = new Date() } = run;
  const at = closeTime.toISOString();
  try {
    const { state } = await readTerminated(getClient(), run);
    const notice = notificationFor(state, { event: 'ended', reminder: false, at, runId });
    return { status: 'terminated', notice };
  } catch (error) {
    if (Context.current().info.attempt < STATE_ATTEMPTS) throw error;
    const notice = terminatedUnread(cluster, { runbook, workflowId, runId, firstRun }, at);
    return { status: 'terminated', notice };
  }
}

/** A reset terminates an execution and continues the recovery in a new one. */
async function lastExecution(
  workflowId: string,
  firstRun: string,
): Promise<WorkflowExecutionDescription | undefined> {
  const newest = await describeRun(workflowId);
  if (!newest || nodeRunIdOf(newest) === nodeRunId(firstRun)) return newest;
  let run = await describeRun(workflowId, firstRun);
  while (run?.raw.workflowExtendedInfo?.resetRunId)
    run = await describeRun(workflowId, run.raw.workflowExtendedInfo.resetRunId);
  return run;
}
