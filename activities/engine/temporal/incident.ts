import { getClient } from '@temporalio/activity';
import type { WorkflowExecutionDescription } from '@temporalio/client';
import { type CheckSummary, fingerprintOf } from '../../../domain/incidents/check-summary.ts';
import {
  type IncidentMemo,
  type IncidentUpdate,
  incidentWorkflowId,
} from '../../../domain/incidents/incident.ts';
import type { RunNotification } from '../../../domain/notifications/notification.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { describeRun, hasEnded, nodeRunIdOf } from './executions.ts';

export async function readIncident(
  cluster: string,
): Promise<{ isOpen: boolean; memo: Partial<IncidentMemo> } | undefined> {
  const described = await describeRun(incidentWorkflowId(cluster));
  return described && { isOpen: !hasEnded(described), memo: described.memo ?? {} };
}

/** Tells the cluster's incident what has changed. Undefined if there is no incident and no reason to start one. */
export async function reportCheck({
  cluster,
  check,
  taskQueue,
}: {
  cluster: string;
  check: CheckSummary;
  taskQueue: string;
}): Promise<{ since?: string } | undefined> {
  const incident = await readIncident(cluster);
  const { fingerprint, since } = incident?.isOpen ? incident.memo : {};
  if (!incident?.isOpen && check.faults.length === 0) return undefined;
  const run = runDuring(check, await describeRun(recoveryWorkflowId(cluster)));
  const complete = { ...check, ...(run && { run }) };
  if (check.source !== 'schedule' || fingerprint !== fingerprintOf(complete))
    await send(cluster, taskQueue, { check: complete });
  return since ? { since } : {};
}

/** Tells the cluster's incident about a run's notification. */
export async function reportNotice({
  notice,
  taskQueue,
}: {
  notice: RunNotification;
  taskQueue: string;
}): Promise<void> {
  const { cluster, needsSomebody, run } = notice;
  if (needsSomebody || run?.ownAlert || (await readIncident(cluster))?.isOpen)
    await send(cluster, taskQueue, { notice });
}

function runDuring({ at }: CheckSummary, run: WorkflowExecutionDescription | undefined): CheckSummary['run'] {
  if (!run || (run.closeTime && run.closeTime.toISOString() < at)) return undefined;
  const { RunbookPhase: [phase] = [], IncidentState: [state] = [] } = run.searchAttributes;
  const changing = state !== 'paused' && ['acting', 'verifying', 'closed'].includes(String(phase));
  return { id: nodeRunIdOf(run), runbook: run.type, changing };
}

async function send(cluster: string, taskQueue: string, update: IncidentUpdate): Promise<void> {
  await getClient().workflow.signalWithStart('Incident', {
    workflowId: incidentWorkflowId(cluster),
    taskQueue,
    args: [{ cluster }],
    signal: 'update',
    signalArgs: [update],
    staticSummary: `Report the critical findings of ${cluster}`,
  });
}
