import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { kubeletSteps } from '../../domain/runbooks/kubelet-auth-recovery/steps/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';
import { kubeletContext } from './kubelet-auth-recovery/context.ts';

/**
 * Repairs a master's kubelet that cannot authenticate. `stepsByStrategy`, beside `kubeletSteps`, lists the steps of each strategy.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: kubeletAuthRecovery,
    observe: observeMasters(kubeletAuthRecovery),
    steps: kubeletSteps,
    activities: [
      'backUpKubelet',
      'pauseRemediators',
      'relinkCertificate',
      'signKubeletCertificate',
      'installBootstrapCredential',
      'makeKubeletKey',
      'fileKubeletRequest',
      'approveOwnRequest',
      'installKubeletCertificate',
      'lendAdmin',
      'withdrawAdmin',
      'recordCsrs',
      'noteWaitingRequest',
      'restartKubelet',
      'approveKubeletCsr',
      'installDurableBootstrap',
      'concludeRun',
      'resumeRemediators',
      // For the rollback.
      'restoreKubeletBackup',
    ],
    retryPolicy: stepRetryPolicy,
    context: kubeletContext,
  });
}
