import { workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { ScriptedPlan } from '../../domain/run/scripted/plan.ts';
import { scriptedRunbook, type ScriptedRunbook } from '../../domain/run/scripted/runbook.ts';
import { addressChange } from '../../domain/runbooks/address-change/runbook.ts';
import { configurationRepair } from '../../domain/runbooks/configuration-repair/runbook.ts';
import { configurationRollback } from '../../domain/runbooks/configuration-rollback/runbook.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import type { Procedure } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import {
  type RecoveryInput,
  type RecoveryResult,
  recoveryWorkflowId,
  type RunbookList,
} from '../messages.ts';
import { clusterActivities } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';
import { duringOutage, whileHealthy } from './script-runners.ts';

export function ConfigurationRepair(input: RecoveryInput): Promise<RecoveryResult> {
  return runScripted(configurationRepair, input);
}

export function ConfigurationRollback(input: RecoveryInput): Promise<RecoveryResult> {
  return runScripted(configurationRollback, input);
}

export function AddressChange(input: RecoveryInput): Promise<RecoveryResult> {
  return runScripted(addressChange, input);
}

/** Runs the custom runbook that the workflow type names. */
export function CustomRunbook(input: RecoveryInput): Promise<RecoveryResult> {
  const { workflowType, workflowId } = workflowInfo();
  // A plain error fails only the workflow task. A workflow type from a newer release therefore waits until a worker
  // that has it is available.
  if (!workflowId.startsWith(recoveryWorkflowId('')) && fieldsOf(input)?.['requester'] === undefined)
    throw new TypeError(`this worker has no workflow ${workflowType}`);
  return runScripted(scriptedRunbook(workflowType), input);
}

/** Tells a client which scripted runbooks the cluster's worker has loaded. */
export function ListRunbooks(input: { cluster: string }): Promise<RunbookList> {
  return clusterActivities(input.cluster).observe.listRunbooks(input);
}

function runScripted(runbook: ScriptedRunbook, input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook,
    observe: observeMasters(runbook),
    procedure: runActions,
  });
}

/** The two kinds of step, which the plan repeats for each master. */
export function runActions(plan: ScriptedPlan): Procedure<'run' | 'verify'> {
  const { actions } = plan.pins;
  const scripts = runbookNamed(plan.runbook)?.definition?.repairsOutage
    ? duringOutage(plan)
    : whileHealthy(plan);
  /** The actions whose script may have started, in order. */
  const started: string[] = [];
  return {
    run: {
      async run(step) {
        await scripts.beforeRun?.(step);
        const isFirst = !started.includes(step.name);
        if (isFirst) started.push(step.name);
        const run = () => scripts.run(step);
        try {
          return await (actions[step.name]!.irreversible
            ? step.pastPointOfNoReturn(run, scripts.abortMeans)
            : run());
        } catch (error) {
          if (isFirst && describeFailure(error).notStarted) started.pop();
          throw error;
        }
      },
      ...scripts.rollbackOf(started),
      alsoChanges: scripts.changesOf,
    },
    verify: { run: scripts.verify },
  };
}
