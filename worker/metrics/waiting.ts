import type { Client, WorkflowExecutionInfo } from '@temporalio/client';
import type { RunState } from '../../domain/run/run.ts';
import { brakeWorkflowId, recoveryWorkflowId, stateQuery } from '../../workflows/messages.ts';

/** A run or pause that is waiting for human action. */
export interface Waiting {
  what: 'gate' | 'blocked' | 'brake';
  cluster: string;
  since: Date;
}

const query = `ExecutionStatus = 'Running' AND (RunbookPhase IN ('waiting-for-approval', 'blocked') OR (WorkflowType = 'Brake' AND IncidentState = 'paused'))`;

/** A live worker responds to a query within milliseconds. */
const STATE_MS = 2000;

/** Makes one list call, plus one query per waiting run. */
export async function listWaiting(client: Client): Promise<Waiting[]> {
  const found: Promise<Waiting>[] = [];
  for await (const run of client.workflow.list({ query })) found.push(waitingSince(client, run));
  return await Promise.all(found);
}

async function waitingSince(client: Client, run: WorkflowExecutionInfo): Promise<Waiting> {
  const { workflowId, runId, startTime } = run;
  if (run.type === 'Brake')
    return { what: 'brake', cluster: workflowId.slice(brakeWorkflowId('').length), since: startTime };
  const what = run.searchAttributes['RunbookPhase']?.[0] === 'blocked' ? 'blocked' : 'gate';
  // If the query fails, fall back to the run's start time: an early alert is better than a late one.
  const state = await client
    .withDeadline(Date.now() + STATE_MS, () =>
      client.workflow.getHandle(workflowId, runId).query<RunState>(stateQuery),
    )
    .catch(() => undefined);
  const since = what === 'blocked' ? state?.blocked?.since : state?.gate?.opened;
  const cluster = workflowId.slice(recoveryWorkflowId('').length);
  return { what, cluster, since: since === undefined ? startTime : new Date(since) };
}
