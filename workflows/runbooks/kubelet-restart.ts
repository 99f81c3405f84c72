import type { RecoveryRequest } from '../../domain/run/run.ts';
import type { KubeletRestartPlan } from '../../domain/runbooks/kubelet-restart/context.ts';
import {
  type Hangs,
  hangsIn,
  type KubeletsInspection,
} from '../../domain/runbooks/kubelet-restart/observation.ts';
import { kubeletRestart } from '../../domain/runbooks/kubelet-restart/runbook.ts';
import { kubeletRestartSteps } from '../../domain/runbooks/kubelet-restart/steps/index.ts';
import { observeDetails } from '../engine/observe/observe-details.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { Run } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';

/**
 * Restarts a kubelet or container runtime that is stopped or hung, after saving its diagnostics.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function KubeletRestart(input: RecoveryInput): Promise<RecoveryResult> {
  // A hang takes two probes, ten seconds apart, to establish. After that, one fresh probe confirms it.
  let hangs: Hangs = {};
  const examine = async ({ cluster, node }: RecoveryRequest) => {
    const earlier = { cluster, ...(node !== undefined && { node }), hangs };
    const details = await observeDetails(kubeletRestart, earlier);
    hangs = hangsIn(details.closer as KubeletsInspection);
    return details;
  };
  return runRunbook(input, {
    runbook: kubeletRestart,
    observe: observeMasters(kubeletRestart, examine),
    steps: kubeletRestartSteps,
    activities: [
      'keepKubeletTraces',
      'restartRuntime',
      'restartStalledKubelet',
      'proveKubeletServes',
      // For the rollback.
      'concludeRun',
    ],
    retryPolicy: stepRetryPolicy,
    context:
      (_run: Run, { target }: KubeletRestartPlan) =>
      () => ({ hang: hangs[target] }),
  });
}
