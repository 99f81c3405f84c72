import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { cleanupContext } from './cleanup/context.ts';
import { observeLeftovers } from './cleanup/observe.ts';

/** Reverts or removes what a terminated run left behind. */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: cleanup,
    observe: observeLeftovers,
    context: cleanupContext,
  });
}
