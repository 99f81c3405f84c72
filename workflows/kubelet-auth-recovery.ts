import { kubeletAuthRecovery } from '../domain/kubelet-auth-recovery/runbook.ts';
import { kubeletStages } from './kubelet-auth-recovery/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { lookAtMasters } from './run/look/look-at-masters.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/kubelet-auth-recovery/`; documented in docs/runbooks/kubelet-auth-recovery.md. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const look = lookAtMasters(kubeletAuthRecovery);
  return runRunbook({ runbook: kubeletAuthRecovery, look, stages: kubeletStages }, input);
}
