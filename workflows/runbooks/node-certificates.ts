import { newMemory } from '../../domain/runbooks/node-certificates/context.ts';
import { nodeCertificates } from '../../domain/runbooks/node-certificates/runbook.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Approves the CSRs that kubelets are waiting for, masters first, for example after the cluster was off for weeks. */
export function NodeCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: nodeCertificates,
    observe: observeMasters(nodeCertificates),
    context: () => {
      const memory = newMemory();
      return () => ({ memory });
    },
  });
}
