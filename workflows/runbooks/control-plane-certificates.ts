import { controlPlaneCertificates } from '../../domain/runbooks/control-plane-certificates/runbook.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Renews the certificates of a kubeadm control plane, and restarts its components one master at a time. */
export function ControlPlaneCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: controlPlaneCertificates,
    observe: observeMasters(controlPlaneCertificates),
    context: () => {
      const restarted = new Set<string>();
      return () => ({ restarted });
    },
  });
}
