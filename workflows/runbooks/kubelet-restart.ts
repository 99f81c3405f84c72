import { kubeletRestart } from '../../domain/runbooks/kubelet-restart/runbook.ts';
import { kubeletRestartSteps } from '../../domain/runbooks/kubelet-restart/steps/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';

/**
 * Restarts a kubelet or container runtime that is stopped or hung, after saving its diagnostics.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function KubeletRestart(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: kubeletRestart,
    observe: observeMasters(kubeletRestart),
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
  });
}
