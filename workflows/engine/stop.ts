import { type ApprovalRequest, effectiveResponses } from '../../domain/approvals/approval.ts';
import { isAbortable } from '../../domain/run/run.ts';
import type { Run, Stop } from './run.ts';

/** The latest abort overrides any earlier stop request. */
export function requestStop(run: Run, stop: Stop): void {
  if (run.stop === undefined || stop.how === 'abort') run.stop = stop;
}

export function isAborted({ stop }: Pick<Run, 'stop'>): boolean {
  return stop?.how === 'abort';
}

/** Past the point of no return, an abort takes effect only if the runbook defines what it does. */
export function mustStop(run: Run): boolean {
  return isAborted(run) && isAbortable(run.state);
}

/** Returns who stopped the run while it was waiting for approval. Rejections are stored in the approval request. */
export function stopAt(run: Run, gate: ApprovalRequest): Stop | undefined {
  const no = effectiveResponses(gate).find((vote) => vote.decision === 'reject');
  return run.stop ?? (no && { how: 'reject', by: no.by, reason: no.reason });
}
