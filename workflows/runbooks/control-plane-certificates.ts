import { controlPlaneCertificates } from '../../domain/runbooks/control-plane-certificates/runbook.ts';
import { renewalSteps } from '../../domain/runbooks/control-plane-certificates/steps/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';

/**
 * Renews the certificates of a kubeadm control plane, and restarts its components one master at a time.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function ControlPlaneCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: controlPlaneCertificates,
    observe: observeMasters(controlPlaneCertificates),
    steps: renewalSteps,
    activities: [
      'backUpCertificates',
      'renewWithKubeadm',
      'renewKubeletCertificates',
      'restartControlPlane',
      'proveCertificatesInUse',
    ],
    retryPolicy: stepRetryPolicy,
    context: () => {
      const restarted = new Set<string>();
      return () => ({ restarted });
    },
  });
}
