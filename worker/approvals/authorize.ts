import type { Client } from '@temporalio/client';
import { describeRun } from '../../domain/approvals/pause-reading.ts';
import type { ActivityErrorType } from '../../domain/run/error-types.ts';
import type { Plan } from '../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import { guardWorkflowId } from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { replacedMasterGuardId } from '../../domain/runbooks/master-replacement/parameters.ts';
import type { Execution } from '../../lib/run-history.ts';
import { allowedChanges, isAllowed } from './allowed-changes.ts';
import type { Receipt } from './receipts.ts';
import { type Verification, type Verifier, verifyApproval } from './verify-approval.ts';

/** The workflows that may make changes after their run has ended. Each has a fixed ID for a given run. */
export function watchdogIds({ cluster, pins: { runId } }: Plan): string[] {
  return [guardWorkflowId(cluster, runId), replacedMasterGuardId(cluster, runId)];
}

function isWatchdog(cluster: string, workflowId: string): boolean {
  return [guardWorkflowId, replacedMasterGuardId].some((idOf) => workflowId.startsWith(idOf(cluster, '')));
}

export interface ChangeRequest {
  cluster: string;
  /** The workflow that scheduled the activity. */
  execution: Execution;
  activity: string;
  input: unknown;
}

/** Returns why the change is refused, or undefined if a verified approval covers it. */
export async function authorize(
  verifier: Verifier,
  client: Client,
  { cluster, execution, activity, input }: ChangeRequest,
): Promise<{ type: ActivityErrorType; message: string } | undefined> {
  const caller = execution.workflowId === recoveryWorkflowId(cluster) ? 'run' : 'watchdog';
  if (caller === 'watchdog' && !isWatchdog(cluster, execution.workflowId))
    return {
      type: 'ActivityNotAllowed',
      message: `only an approved recovery may change ${cluster}, so ${activity} was not run`,
    };
  const covers = (receipt: Receipt) =>
    belongsTo(receipt, cluster, execution) &&
    isAllowed(allowedChanges(receipt.plan, caller), activity, input);
  if ((await verifier.receipts.list()).some(covers)) return undefined;

  const verification = await verifyFor(verifier, client, cluster, execution);
  if ('refused' in verification) return { type: 'ApprovalRequired', message: verification.refused };
  if (covers(verification.receipt)) return undefined;
  return {
    type: 'ActivityNotAllowed',
    message: `${activity} with this input is not part of the approved plan, so it was not run`,
  };
}

export function belongsTo(
  { plan, run }: Receipt,
  cluster: string,
  { workflowId, runId }: Execution,
): boolean {
  if (plan.cluster !== cluster) return false;
  return workflowId === recoveryWorkflowId(cluster) ? run === runId : watchdogIds(plan).includes(workflowId);
}

/** Verifies the approval of a recovery, or of the recovery that started a watchdog. */
export async function verifyFor(
  verifier: Verifier,
  client: Client,
  cluster: string,
  { workflowId, runId }: Execution,
): Promise<Verification> {
  if (workflowId === recoveryWorkflowId(cluster))
    return await verifyApproval(verifier, client, { cluster, run: runId, caller: 'run' });
  const run = (await describeRun(client.workflow, workflowId, runId))?.parentExecution?.runId;
  if (!run) return { refused: 'this watchdog was not started by a recovery' };
  return await verifyApproval(verifier, client, { cluster, run, caller: 'watchdog' });
}
