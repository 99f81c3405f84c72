import { getClient } from '@temporalio/activity';
import type { WorkflowClient, WorkflowExecutionDescription, WorkflowExecutionInfo } from '@temporalio/client';
import type { CheckedFindings } from '../../../domain/diagnosis/since.ts';
import { asProposal, type ClosedRecovery } from '../../../domain/run/policy/damping.ts';
import { type ProgressMemo, progressMemo } from '../../../domain/run/progress.ts';
import type { Outcome, RunState } from '../../../domain/run/run.ts';
import { digestOf } from '../../../lib/digest.ts';
import { describeRun, hasEnded, listRuns, nodeRunIdOf } from './executions.ts';

export interface RecoveryHistory {
  /** The recovery in progress. `runId` is its ID on the nodes. */
  open?: { runbook: string; runId: string; startedAt: string; isChanging?: true };
  /** Up to ten finished recoveries, newest first. Each plan digest is computed with `proposalRunId` as the run. */
  closed: ClosedRecovery[];
  leaseWatched: boolean;
}

/** Enough for a night of rejected plans and dry runs. Each costs a call. */
const MAX_CLOSED = 10;
const STATE_MS = 3_000;

/** The latest run is described directly, because Temporal's visibility store may lag by a second. */
export async function recoveryHistory({
  workflowId,
  watchdog,
}: {
  workflowId: string;
  watchdog: string;
}): Promise<RecoveryHistory> {
  const { workflow } = getClient();
  const [newest, watching] = await Promise.all([describeRun(workflowId), describeRun(watchdog)]);
  const leaseWatched = watching !== undefined && !hasEnded(watching);
  if (!newest) return { closed: [], leaseWatched };
  const closed = await closedRuns(workflow, newest);
  if (hasEnded(newest)) return { closed, leaseWatched };
  const open = {
    runbook: newest.type,
    runId: nodeRunIdOf(newest),
    startedAt: newest.startTime.toISOString(),
    ...(hasBegunChanges(newest) && { isChanging: true as const }),
  };
  return { open, closed, leaseWatched };
}

/** Runs that 0.4.0 or older started store no progress, and only their phase tells. */
function hasBegunChanges({ memo, searchAttributes }: WorkflowExecutionDescription): boolean {
  const { steps } = (memo?.[progressMemo.data] as ProgressMemo | undefined)?.progress ?? {};
  if (steps) return steps.some(({ startedAt }) => startedAt !== undefined);
  return ['acting', 'blocked', 'verifying'].includes(String(searchAttributes['RunbookPhase']?.[0]));
}

type Run = Pick<WorkflowExecutionInfo, 'workflowId' | 'runId' | 'type' | 'status' | 'startTime'> & {
  closeTime?: Date | undefined;
};

async function closedRuns(workflow: WorkflowClient, newest: Run): Promise<ClosedRecovery[]> {
  const runs = new Map<string, Run>([[newest.runId, newest]]);
  for await (const run of listRuns(newest.workflowId, MAX_CLOSED * 2)) {
    if (runs.size > MAX_CLOSED) break;
    if (!runs.has(run.runId)) runs.set(run.runId, run);
  }
  const closed = [...runs.values()]
    // A run fails only on invalid input, in which case no approval was requested.
    .filter((run) => hasEnded(run) && run.status.name !== 'FAILED')
    .sort((left, right) => right.startTime.getTime() - left.startTime.getTime())
    .slice(0, MAX_CLOSED);
  return await Promise.all(closed.map((run) => readClosed(workflow, run)));
}

/** The part of a recovery's result that is used here. An older version may have written less. */
interface Result {
  outcome?: Outcome;
  state?: RunState;
}

async function readClosed(workflow: WorkflowClient, run: Run): Promise<ClosedRecovery> {
  const { status, workflowId, runId, type, startTime, closeTime = startTime } = run;
  const known = { runbook: type, closedAt: closeTime.toISOString() };
  if (status.name !== 'COMPLETED')
    return { ...known, status: 'failed', ...digestIn(await lastState(workflow, run)) };
  const { outcome, state } = (await workflow.getHandle(workflowId, runId).result()) as Result;
  return {
    ...known,
    status: outcome?.status ?? 'failed',
    ...(outcome?.reason === undefined ? {} : { reason: outcome.reason }),
    ...(outcome?.votes.some(({ decision }) => decision === 'approve') === true ? { approved: true } : {}),
    ...digestIn(state),
  };
}

/** A terminated run has no result, but a worker can still query its state. Undefined if no worker responds. */
async function lastState(
  workflow: WorkflowClient,
  { workflowId, runId }: Run,
): Promise<RunState | undefined> {
  const query = () => workflow.getHandle(workflowId, runId).query<RunState>('state');
  return await workflow.withDeadline(Date.now() + STATE_MS, query).catch(() => undefined);
}

function digestIn(state: RunState | undefined): { digest?: string } {
  return state?.plan === undefined ? {} : { digest: digestOf(asProposal(state.plan)) };
}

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
