import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { cleanupContext } from './cleanup/context.ts';
import { observeLeftovers } from './cleanup/observe.ts';

/** Implemented in `domain/runbooks/cleanup/`; documented in docs/runbooks/cleanup.md. */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook({ runbook: cleanup, observe: observeLeftovers, context: cleanupContext }, input);
}
