import { cleanup } from '../domain/cleanup/runbook.ts';
import { observeLeftovers } from './cleanup/look.ts';
import { cleanupContext } from './cleanup/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/cleanup/`; documented in docs/runbooks/cleanup.md. */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook({ runbook: cleanup, observe: observeLeftovers, context: cleanupContext }, input);
}
