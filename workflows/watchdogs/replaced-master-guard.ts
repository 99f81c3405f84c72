import { continueAsNew, isCancellation, setCurrentDetails, sleep, workflowInfo } from '@temporalio/workflow';
import type { ReplacementInput } from '../../activities/master-replacement/activities.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { dayMs } from '../../domain/cluster/host/kubeadm-certificates.ts';
import { safe } from '../../domain/pages/markdown.ts';
import { guardDays } from '../../domain/runbooks/master-replacement/parameters.ts';
import { upTo } from '../engine/procedure.ts';
import { clusterActivities, labelled } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { watchOptions } from './watch-options.ts';

/**
 * Disables the control plane of a replaced master that returns. Two of them, or one that has lost its data, would form
 * a second cluster. Returns what happened.
 */
export async function ReplacedMasterGuard(input: ReplacementInput & { untilMs?: number }): Promise<string> {
  if (!fieldsOf(fieldsOf(fieldsOf(input)?.['pins'])?.['old']))
    throw badRequest('This workflow is started only by MasterReplacement.');
  const { cluster, pins: params, untilMs = Date.now() + guardDays * dayMs } = input;
  while (Date.now() < untilMs) {
    if (workflowInfo().continueAsNewSuggested)
      return continueAsNew<typeof ReplacedMasterGuard>({ cluster, pins: params, untilMs });
    try {
      const result = await watch({ cluster, pins: params });
      if (result !== undefined) return result;
    } catch (error) {
      if (isCancellation(error)) throw error;
      setCurrentDetails(safe(`Retrying after an error: ${describeFailure(error).message}`, 800));
      await sleep('15s');
    }
  }
  return `The old machine did not return within ${guardDays} days.`;
}

async function watch(input: ReplacementInput): Promise<string | undefined> {
  const { change } = clusterActivities(input.cluster);
  const { address } = input.pins.old.entry;
  const state = await change.awaitOldMachine.executeWithOptions(watchOptions(`Watch ${address}`), [input]);
  if (state === 'absent') return undefined;
  if (state === 'reassigned') return `Another machine now has the address ${address}.`;
  return (
    await change.fenceOldMachine.executeWithOptions({ ...labelled(`Fence ${address}`), ...upTo(4) }, [input])
  ).sentence;
}
