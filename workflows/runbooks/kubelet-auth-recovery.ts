import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { kubeletContext } from './kubelet-auth-recovery/context.ts';

/** Repairs a master's kubelet that cannot authenticate. `stepsByStrategy`, beside `kubeletSteps`, lists the steps of each strategy. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: kubeletAuthRecovery,
    observe: observeMasters(kubeletAuthRecovery),
    context: kubeletContext,
  });
}
