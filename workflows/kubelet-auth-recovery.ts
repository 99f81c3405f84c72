import { kubeletAuthRecovery } from '../domain/kubelet-auth-recovery/runbook.ts';
import { kubeletContext } from './kubelet-auth-recovery/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { observeMasters } from './run/look/look-at-masters.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/kubelet-auth-recovery/`; documented in docs/runbooks/kubelet-auth-recovery.md. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const observe = observeMasters(kubeletAuthRecovery);
  return runRunbook({ runbook: kubeletAuthRecovery, observe, context: kubeletContext }, input);
}
