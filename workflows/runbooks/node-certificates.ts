import { newMemory } from '../../domain/runbooks/node-certificates/context.ts';
import { nodeCertificates } from '../../domain/runbooks/node-certificates/runbook.ts';
import { certificateSteps } from '../../domain/runbooks/node-certificates/steps/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';

/**
 * Approves the CSRs that kubelets are waiting for, masters first, for example after the cluster was off for weeks.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function NodeCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: nodeCertificates,
    observe: observeMasters(nodeCertificates),
    steps: certificateSteps,
    activities: ['readAwaitedCertificates', 'approveNodes', 'proveNodesServe'],
    retryPolicy: stepRetryPolicy,
    context: () => {
      const memory = newMemory();
      return () => ({ memory });
    },
  });
}
