import { workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { scriptedRunbook } from '../../domain/run/scripted/runbook.ts';
import { requireApproval } from '../engine/execute/point-of-no-return.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { Run } from '../engine/run.ts';
import {
  type RecoveryInput,
  type RecoveryResult,
  recoveryWorkflowId,
  type RunbookList,
} from '../messages.ts';
import { clusterActivities } from '../temporal/activities.ts';

/** Runs the scripted runbook that the workflow type names. */
export function ScriptedRunbook(input: RecoveryInput): Promise<RecoveryResult> {
  const { workflowType, workflowId } = workflowInfo();
  // This fails only the task: a workflow of a newer version must wait for a worker that has it.
  if (!workflowId.startsWith(recoveryWorkflowId('')) && fieldsOf(input)?.['requester'] === undefined)
    throw new TypeError(`this worker has no workflow ${workflowType}`);
  const runbook = scriptedRunbook(workflowType);
  return runRunbook(input, {
    runbook,
    observe: observeMasters(runbook),
    context: (run: Run) => {
      const started: string[] = [];
      return () => ({ started, requireApproval: () => requireApproval(run) });
    },
  });
}

/** Tells a client which scripted runbooks the cluster's worker has loaded. */
export function ListRunbooks(input: { cluster: string }): Promise<RunbookList> {
  return clusterActivities(input.cluster).observe.listRunbooks(input);
}
