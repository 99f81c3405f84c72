import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { kubeletContext } from './kubelet-auth-recovery/context.ts';

/** Implemented in `domain/runbooks/kubelet-auth-recovery/`; documented in docs/runbooks/kubelet-auth-recovery.md. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const observe = observeMasters(kubeletAuthRecovery);
  return runRunbook({ runbook: kubeletAuthRecovery, observe, context: kubeletContext }, input);
}
