import { cleanup } from '../domain/cleanup/runbook.ts';
import { lookForLeftovers } from './cleanup/look.ts';
import { cleanupStages } from './cleanup/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/cleanup/`; documented in docs/runbooks/cleanup.md. */
export function Cleanup(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook({ runbook: cleanup, look: lookForLeftovers, stages: cleanupStages }, input);
}
