import type { RecoveryRequest } from '../../domain/run/run.ts';
import type { KubeletRestartPlan } from '../../domain/runbooks/kubelet-restart/context.ts';
import { type Hangs, hangsIn } from '../../domain/runbooks/kubelet-restart/observation.ts';
import { kubeletRestart } from '../../domain/runbooks/kubelet-restart/runbook.ts';
import { observeDetails, observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { Run } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Restarts a kubelet or container runtime that is stopped or hung, after saving its diagnostics. */
export function KubeletRestart(input: RecoveryInput): Promise<RecoveryResult> {
  // A hang takes two probes, ten seconds apart, to establish. After that, one fresh probe confirms it.
  let hangs: Hangs = {};
  const examine = async ({ cluster, node }: RecoveryRequest) => {
    const earlier = { cluster, ...(node !== undefined && { node }), hangs };
    const details = await observeDetails(kubeletRestart, earlier);
    hangs = hangsIn(details.closer);
    return details;
  };
  return runRunbook(input, {
    runbook: kubeletRestart,
    observe: observeMasters(kubeletRestart, examine),
    context:
      (_run: Run, { target }: KubeletRestartPlan) =>
      () => ({ hang: hangs[target] }),
  });
}
