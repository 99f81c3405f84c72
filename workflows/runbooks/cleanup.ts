import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { cleanupSteps } from '../../domain/runbooks/cleanup/steps/index.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';
import { cleanupContext } from './cleanup/context.ts';
import { observeLeftovers } from './cleanup/observe.ts';

/**
 * Reverts or removes what a terminated run left behind.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: cleanup,
    observe: observeLeftovers,
    steps: cleanupSteps,
    activities: ['resumeRemediators', 'installDurableBootstrap', 'restoreKubeletBackup', 'concludeRun'],
    retryPolicy: stepRetryPolicy,
    context: cleanupContext,
  });
}
